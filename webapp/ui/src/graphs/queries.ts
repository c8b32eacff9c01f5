import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { keys } from "@/api/keys";
import { type GraphBody, metrics } from "@/api/metrics";
import { type Data, read, readResource } from "@/api/read";
import type { EventRow } from "@/api/types";
import type { GraphData } from "./data";
import type { Mark } from "./plot";
import { isLive, resolve, seconds, type TimeRange } from "./range";

export type Catalogue = Data<"/api/v2/cluster/{fsid}/metrics">;
export type CatalogueGraph = Catalogue["graphs"][number];

/** More points than this cannot be distinguished on a screen. */
const POINTS = 600;
/** A live range is read again so often, or when it has a new point to show, if that is later; ms. */
const REFRESH = 60_000;
/** So many of the newest events of a range are marked. */
const MARKS = 100;

const named = (fsid: string, ...what: unknown[]) => [...keys.resource(fsid, "metrics"), ...what];

export const graphQueries = {
  catalogue: (fsid: string) => readResource(fsid, "metrics", { key: named(fsid, "catalogue") }),

  graph: (fsid: string, graph: string, object: string | null, range: TimeRange, live: boolean, now: number) => {
    const known = resolve(range, now);
    const step = known ? ((known.until - known.from) / POINTS) * 1000 : 0;
    return metrics.graph(fsid, graph, object, { ...range, points: POINTS }, live ? Math.max(REFRESH, step) : undefined);
  },
};

const TONES: Record<EventRow["severity"], Mark["tone"]> = {
  CRITICAL: "err",
  ERROR: "err",
  WARNING: "warn",
  RECOVERY: "ok",
  INFO: "info",
};

const NO_MARKS: readonly Mark[] = [];

/** What happened in a range of time: warnings and worse, and recoveries. */
export function useMarks(fsid: string, range: TimeRange, wanted: boolean): readonly Mark[] {
  const known = useMemo(() => {
    const ends = resolve(range, seconds());
    const time = (end: number) => new Date(end * 1000).toISOString();
    // What goes on with the clock has no end.
    return ends && { since: time(ends.from), until: isLive(range) ? undefined : time(ends.until) };
  }, [range]);
  const query = useQuery({
    ...read("/api/v2/cluster/{fsid}/event", {
      params: { fsid },
      query: { severity__in: "CRITICAL,ERROR,WARNING,RECOVERY", limit: MARKS, ...known },
      // One of the lists of events: a new event has them read again.
      key: [...keys.events(fsid), "list", "marks", range.from, range.until],
    }),
    enabled: wanted && known !== null,
  });
  const rows = query.data?.data.results;
  return useMemo(
    () =>
      wanted && rows
        ? rows.flatMap(({ when, message, severity }) =>
            when ? [{ time: Date.parse(when) / 1000, label: message ?? "", tone: TONES[severity] }] : [],
          )
        : NO_MARKS,
    [rows, wanted],
  );
}

/** The reply of the API is what the drawing takes. */
export function graphData(body: GraphBody): GraphData {
  return body as GraphData;
}
