import { keys } from "@/api/keys";
import { read, readResource, type Row } from "@/api/read";
import type { GraphData, GraphLine } from "@/graphs/data";

export type Incident = Row<"/api/v2/cluster/{fsid}/incident">;
export type Suspect = Incident["suspects"][number];
export type Step = NonNullable<Suspect["step"]>;
export type Entry = Row<"/api/v2/cluster/{fsid}/incident/{id}/timeline">;
export type SavedGraph = Row<"/api/v2/cluster/{fsid}/incident/{id}/graphs">;

export const incidentsQuery = (fsid: string) => readResource(fsid, "incident");

export function partQuery<P extends "timeline" | "graphs">(fsid: string, id: string, part: P) {
  return read(`/api/v2/cluster/{fsid}/incident/{id}/${part}`, {
    params: { fsid, id },
    key: [...keys.resource(fsid, "incident"), id, part],
  });
}

/** The graphs draw values at equal steps. Samples are only roughly so, and the highest of a step is shown. */
export function graphData({ unit, series }: SavedGraph): GraphData {
  const times = [...new Set(series.flatMap(({ points }) => points.map(([time]) => Number(time))))].sort(
    (a, b) => a - b,
  );
  const gaps = times.slice(1).map((time, at) => time - times[at]!);
  const step = gaps.toSorted((a, b) => a - b)[Math.floor(gaps.length * 0.9)] ?? 60;
  const [start = 0, until = 0] = [times[0], times.at(-1)];
  const lines = series.map(({ name, points }): GraphLine => {
    const values = new Array<number | null>(Math.floor((until - start) / step) + 1).fill(null);
    for (const [time, value] of points) {
      const at = Math.floor((Number(time) - start) / step);
      values[at] = Math.max(values[at] ?? 0, Number(value));
    }
    return { legend: name, start, step, values };
  });
  return {
    unit,
    kind: "line",
    from: start,
    until: Math.max(until, start + step),
    state: "ok",
    message: "",
    series: lines,
  };
}
