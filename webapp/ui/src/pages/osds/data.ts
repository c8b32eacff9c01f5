import { keys } from "@/api/keys";
import { read, readResource, type Row } from "@/api/read";
import type { OsdRow } from "@/api/types";
import type { OsdCell } from "@/maps/osdLook";

export type OsdDfRow = Row<"/api/v2/cluster/{fsid}/osd_df">;

/** Polled: the stream does not report changes. */
const EVERY = 60_000;

export const osdQueries = {
  df: (fsid: string) => readResource(fsid, "osd_df", { every: EVERY }),
  latency: (fsid: string) =>
    readResource(fsid, "metrics/latest", {
      query: { scope: "osd", measures: "latency,commit_latency", window: 300 },
      key: [...keys.resource(fsid, "metrics"), "latest", "osd", "latency"],
      every: EVERY,
    }),
  crushNodes: (fsid: string) => readResource(fsid, "crush_node"),
  crushTypes: (fsid: string) => readResource(fsid, "crush_type"),
  classes: (fsid: string) => readResource(fsid, "device_class"),
  metadata: (fsid: string, id: number) =>
    read("/api/v2/cluster/{fsid}/osd/{id}/metadata", {
      params: { fsid, id },
      key: [...keys.resource(fsid, "osd"), id, "metadata"],
    }),
};

/** An OSD with what other calls know of it. */
export interface OsdView extends OsdCell {
  row: OsdRow;
  size: number | null;
  used: number | null;
}

export function joinOsds(
  rows: readonly OsdRow[],
  df: readonly OsdDfRow[] | undefined,
  latency: ReadonlyMap<string, number | null> | undefined,
): OsdView[] {
  const known = new Map(df?.map((one) => [one.id, one]));
  return rows.map((row) => {
    const use = known.get(row.id);
    return {
      id: row.id ?? -1,
      up: row.up ?? false,
      in: row.in ?? false,
      destroyed: row.destroyed ?? false,
      // Percent; an OSD that is out has no size that would count.
      fill: use && use.size > 0 ? use.utilization / 100 : null,
      pgs: use?.pgs ?? null,
      latency: latency?.get(String(row.id)) ?? null,
      deviceClass: row.device_class ?? null,
      row,
      size: use?.size ?? null,
      used: use?.used ?? null,
    };
  });
}
