import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { keys } from "@/api/keys";
import { readResource } from "@/api/read";
import { useFsid } from "@/app/links";
import { Card } from "@/components/Card";
import { RangeChoice } from "@/graphs/RangeChoice";
import { absolute, seconds, widened } from "@/graphs/range";
import classes from "./Events.module.css";
import { EventsTable } from "./EventsTable";
import { slotsOf } from "./slots";
import { Timeline } from "./Timeline";
import { type EventState, useEventState } from "./useEventState";

export function EventsTab() {
  const { t } = useTranslation("graph");
  const state = useEventState();
  return (
    <div className="calamari-stack">
      <div className={classes.range} role="group" aria-label={t("range.label")}>
        <RangeChoice range={state.range} choose={state.choose} />
      </div>
      <TimelineCard state={state} />
      <EventsTable state={state} />
    </div>
  );
}

function TimelineCard({ state: { bounds, words, choose, range } }: { state: EventState }) {
  const { t } = useTranslation("events");
  const fsid = useFsid();
  const query = useMemo(() => ({ ...words, width: bounds.width }), [words, bounds.width]);
  // Below the lists of events: each event that comes reads it again.
  const key = [...keys.events(fsid), "list", "counts", query];
  const counts = useQuery({ ...readResource(fsid, "event_count", { query, key }), placeholderData: keepPreviousData });
  return (
    <Card title={t("timeline.title")} query={counts} lines={4}>
      {({ slots }) => (
        <Timeline
          slots={slotsOf(bounds, slots)}
          onZoom={(from, until) => choose(absolute(from, until))}
          onOut={() => choose(widened(range, seconds()))}
        />
      )}
    </Card>
  );
}
