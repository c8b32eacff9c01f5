import { keys } from "@/api/keys";
import { read } from "@/api/read";
import type { EventRow, OsdRow } from "@/api/types";
import type { CheckRow } from "@/pages/health/data";

/** Of `ceph status`, what is shown; sections come as Ceph prints them. */
export interface Status {
  pgmap: {
    pgs_by_state?: { state_name: string; count: number }[];
    num_pgs?: number;
    bytes_used?: number;
    bytes_total?: number;
    bytes_avail?: number;
    degraded_objects?: number;
    degraded_total?: number;
    misplaced_objects?: number;
    misplaced_total?: number;
    unfound_objects?: number;
    read_bytes_sec?: number;
    write_bytes_sec?: number;
    read_op_per_sec?: number;
    write_op_per_sec?: number;
    recovering_bytes_per_sec?: number;
    recovering_objects_per_sec?: number;
  };
  mgrmap: { available?: boolean; num_standbys?: number };
  fsmap: { by_rank?: { name: string; rank: number; status: string }[]; "up:standby"?: number };
  progress_events: Record<string, { message: string; progress: number }>;
}

/** Polling interval for data that the stream does not cover, such as space; ms. */
const SELDOM = 300_000;
const HOUR = 3_600_000;
/** An OSD that goes down this often in a day is flapping. */
const FLAPS = 3;

export const overview = {
  status: (fsid: string) =>
    read("/api/v2/cluster/{fsid}/status", { params: { fsid }, key: keys.resource(fsid, "status"), every: SELDOM }),
  space: (fsid: string) =>
    read("/api/v2/cluster/{fsid}/df", { params: { fsid }, key: keys.resource(fsid, "df"), every: SELDOM }),
  /** The five fullest OSDs, as they are now: metrics are a minute behind. */
  fullest: (fsid: string) =>
    read("/api/v2/cluster/{fsid}/osd_df", {
      params: { fsid },
      query: { sort: "-utilization", limit: 5 },
      key: [...keys.resource(fsid, "osd_df"), "fullest"],
      every: SELDOM,
    }),
  /** OSDs that went down in the last day; the key makes a new event read it again. */
  wentDown: (fsid: string, now: number) =>
    read("/api/v2/cluster/{fsid}/event", {
      params: { fsid },
      query: {
        service_type: "osd",
        severity: "WARNING",
        since: new Date(Math.floor(now / HOUR) * HOUR - 24 * HOUR).toISOString(),
        limit: 500,
      },
      key: [...keys.events(fsid), "list", "went-down"],
    }),
};

export interface OsdCounts {
  total: number;
  up: number;
  in: number;
  down: number;
  out: number;
}

export function countOsds(rows: readonly Pick<OsdRow, "up" | "in">[]): OsdCounts {
  const up = rows.filter((osd) => osd.up).length;
  const inside = rows.filter((osd) => osd.in).length;
  return { total: rows.length, up, in: inside, down: rows.length - up, out: rows.length - inside };
}

/** OSDs that a check of the cluster calls nearly full, or worse. */
export function fullOsds(checks: readonly CheckRow[]): number {
  const names = new Set(["OSD_NEARFULL", "OSD_BACKFILLFULL", "OSD_FULL"]);
  return checks.reduce((sum, { id, active, count }) => sum + (active && names.has(id) ? count : 0), 0);
}

/** Ids of OSDs that went down again and again, and how often. */
export function flapping(events: readonly EventRow[]): { id: string; times: number; last: string | null }[] {
  const found = new Map<string, { times: number; last: string | null }>();
  for (const { service_id: id, when } of events) {
    if (!id) continue;
    const known = found.get(id);
    const last = known?.last ?? null;
    found.set(id, { times: (known?.times ?? 0) + 1, last: last && when && last > when ? last : when });
  }
  return [...found]
    .filter(([, { times }]) => times >= FLAPS)
    .map(([id, rest]) => ({ id, ...rest }))
    .toSorted((a, b) => b.times - a.times || Number(a.id) - Number(b.id));
}
