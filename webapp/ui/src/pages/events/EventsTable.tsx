import { ActionIcon, SegmentedControl } from "@mantine/core";
import { useNavigate } from "@tanstack/react-router";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { keys } from "@/api/keys";
import type { EventRow } from "@/api/types";
import { PageLink, useFsid } from "@/app/links";
import { pageNamed } from "@/app/pages";
import { Card } from "@/components/Card";
import { type Column, DataTable } from "@/components/DataTable";
import type { RowAction } from "@/components/RowMenu";
import { StateMark } from "@/components/StateMark";
import { useServerList } from "@/components/useServerList";
import { useFormat } from "@/format/useFormat";
import { Icon } from "@/icons";
import classes from "./Events.module.css";
import { LOOK } from "@/components/eventLook";
import { type EventState, KINDS, SHOWS } from "./useEventState";

/** Seconds before and after an event for which graphs are shown. */
const AROUND = 1800;

/** What the timeline shows, in words: newest first, in pages from the server. */
export function EventsTable({ state }: { state: EventState }) {
  const { t } = useTranslation("events");
  const fsid = useFsid();
  const list = useServerList<EventRow>([...keys.events(fsid), "list"], `/api/v2/cluster/${fsid}/event`, state.words);
  const columns = useColumns();
  const actions = useActions(state);
  return (
    <Card title={t("list.title")} query={list.query} lines={8}>
      {() => (
        <DataTable
          main="events"
          caption={t("list.caption")}
          columns={columns}
          rows={list.rows}
          rowKey={(event) => event.id ?? ""}
          rowName={(event) => event.message}
          actions={actions}
          remote={list.remote}
          empty={t("list.empty")}
          toolbar={<Filters state={state} />}
        />
      )}
    </Card>
  );
}

function Filters({ state: { show, kind, object, host, set } }: { state: EventState }) {
  const { t } = useTranslation("events");
  return (
    <>
      <SegmentedControl
        size="xs"
        aria-label={t("filter.show")}
        value={show}
        onChange={(value) => set({ show: value as typeof show })}
        data={SHOWS.map((value) => ({ value, label: t(`filter.${value}`) }))}
      />
      <SegmentedControl
        size="xs"
        aria-label={t("filter.kind")}
        value={kind}
        onChange={(value) => set({ kind: value as typeof kind, object: "" })}
        data={KINDS.map((value) => ({ value, label: t(`kind.${value}`) }))}
      />
      {object && <Chosen name={object} onClear={() => set({ object: "" })} />}
      {host && <Chosen name={host} onClear={() => set({ host: "" })} />}
    </>
  );
}

/** A filter that was chosen from a row, to be taken away again. */
function Chosen({ name, onClear }: { name: string; onClear: () => void }) {
  const { t } = useTranslation("events");
  return (
    <span className={classes.chosen}>
      {t("filter.only", { name })}
      <ActionIcon variant="subtle" color="gray" size="xs" aria-label={t("filter.clear", { name })} onClick={onClear}>
        <Icon name="cancel" size={12} />
      </ActionIcon>
    </span>
  );
}

function useColumns(): Column<EventRow>[] {
  const { t } = useTranslation("events");
  const format = useFormat();
  return useMemo(
    () => [
      {
        key: "when",
        title: t("column.when"),
        cell: ({ when }) =>
          when && (
            <time dateTime={when} className={classes.when}>
              {format.full(when)}
            </time>
          ),
      },
      {
        key: "severity",
        title: t("column.severity"),
        cell: ({ severity }) => <StateMark {...LOOK[severity]}>{t(`severity.${severity}`)}</StateMark>,
      },
      {
        key: "message",
        title: t("column.message"),
        cell: ({ message }) => <span className="calamari-break">{message}</span>,
      },
      { key: "object", title: t("column.object"), cell: (event) => <Thing event={event} />, optional: true },
      {
        key: "host",
        title: t("column.host"),
        cell: ({ fqdn }) => fqdn && <PageLink page="hosts" id={fqdn} />,
        optional: true,
      },
    ],
    [t, format],
  );
}

/** What the event is about; a monitor is found on its host. */
function Thing({ event: { service_type: type, service_id: id, fqdn } }: { event: EventRow }) {
  if (!type || !id) return null;
  const name = `${type}.${id}`;
  if (type === "osd") {
    return (
      <PageLink page="osds" id={id}>
        {name}
      </PageLink>
    );
  }
  return fqdn ? (
    <PageLink page="hosts" id={fqdn}>
      {name}
    </PageLink>
  ) : (
    name
  );
}

function useActions({ set }: EventState): (event: EventRow) => RowAction[] {
  const { t } = useTranslation("events");
  const fsid = useFsid();
  const navigate = useNavigate();
  const only = (key: string, name: string, run: () => void): RowAction => ({
    key,
    label: t("filter.only", { name }),
    icon: "filter",
    run,
  });
  const graphs = (when: string): RowAction => {
    const at = Math.floor(Date.parse(when) / 1000);
    const search = { from: String(at - AROUND), until: String(at + AROUND) };
    const run = () => void navigate({ to: `/cluster/${fsid}/graphs`, search: () => search });
    return { key: "graphs", label: t("graphs"), icon: "graphs", run };
  };
  return ({ when, service_type: type, service_id: id, fqdn }) => [
    ...(type && id ? [only("object", `${type}.${id}`, () => set({ object: `${type}.${id}`, kind: "all" }))] : []),
    ...(fqdn ? [only("host", fqdn, () => set({ host: fqdn }))] : []),
    ...(when && pageNamed("graphs") ? [graphs(when)] : []),
  ];
}
