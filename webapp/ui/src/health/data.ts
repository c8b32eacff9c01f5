import { keys } from "@/api/keys";
import { type Data, read, readResource, type Row } from "@/api/read";

export type CheckRow = Row<"/api/v2/cluster/{fsid}/health_check">;
export type AffectedRow = CheckRow["objects"][number];
export type HistoryRow = Data<"/api/v2/cluster/{fsid}/health_history"> extends { results: (infer R)[] } ? R : never;

export const checksQuery = (fsid: string) => readResource(fsid, "health_check");

/** The server's explanation of any check, active or not. It never changes. */
export const explanationQuery = (fsid: string, code: string) =>
  read("/api/v2/cluster/{fsid}/health_check/{id}/explanation", {
    params: { fsid, id: code },
    key: ["explanation", code],
  });

/** Below the checks: a new report of the cluster's health reads it again. */
export const historyKey = (fsid: string) => [...keys.resource(fsid, "health_check"), "history"];
export const historyPath = (fsid: string) => `/api/v2/cluster/${fsid}/health_history`;

export type Level = "ok" | "warn" | "err";

export interface Sorted {
  level: Level;
  /** The most dangerous first. */
  speaking: CheckRow[];
  /** Also those that are muted and not raised now. */
  muted: CheckRow[];
}

/** Data is lost, damaged or not served. */
const LOSS =
  /^(PG_AVAILABILITY|PG_DAMAGED|OBJECT_UNFOUND|OSD_SCRUB_ERRORS|OSD_FULL|POOL_FULL|FS_DEGRADED|MDS_DAMAGE|MDS_ALL_DOWN)$/;
/** Something has failed, or soon will. */
const FAILURE =
  /_DOWN$|^(PG_DEGRADED|SLOW_OPS|OSD_BACKFILLFULL|OSD_NEARFULL|POOL_NEAR_FULL|PG_BACKFILL_FULL|PG_RECOVERY_FULL|OSD_TOO_MANY_REPAIRS|DEVICE_HEALTH.*|MON_DISK_.*|MON_CLOCK_SKEW|OSD_SLOW_PING_TIME_.*)$/;
/** Nothing is wrong; something could be set better. */
const ADVICE =
  /^(POOL_PG_NUM_NOT_POWER_OF_TWO|POOL_TOO_(FEW|MANY)_PGS|TOO_(FEW|MANY)_(PGS|OSDS)|POOL_APP_NOT_ENABLED|TELEMETRY_CHANGED|AUTH_INSECURE_.*)$/;

function danger({ id, severity }: CheckRow): number {
  const kind = LOSS.test(id) ? 0 : FAILURE.test(id) ? 1 : ADVICE.test(id) ? 3 : 2;
  return (severity === "HEALTH_ERR" ? 0 : 4) + kind;
}

export function sorted(checks: readonly CheckRow[]): Sorted {
  const speaking = checks
    .filter(({ active, muted }) => active && !muted)
    .toSorted(
      (a, b) => danger(a) - danger(b) || (a.since ?? "").localeCompare(b.since ?? "") || a.id.localeCompare(b.id),
    );
  const level = speaking.length === 0 ? "ok" : speaking[0]!.severity === "HEALTH_ERR" ? "err" : "warn";
  return { level, speaking, muted: checks.filter(({ muted }) => muted) };
}

/** OSDs that are down, the widest cause first. */
const CAUSES = [
  "OSD_ROOT_DOWN",
  "OSD_DATACENTER_DOWN",
  "OSD_ROOM_DOWN",
  "OSD_RACK_DOWN",
  "OSD_CHASSIS_DOWN",
  "OSD_HOST_DOWN",
  "OSD_DOWN",
];
/** What comes of that. */
const EFFECTS = new Set([...CAUSES, "PG_DEGRADED", "PG_AVAILABILITY"]);

export interface Incident {
  check: CheckRow;
  /** Checks that are there because of it. */
  consequences: CheckRow[];
}

/** A failed host takes down its OSDs and their replicas: that is one incident, not three. */
export function incidents(speaking: readonly CheckRow[]): Incident[] {
  const cause = CAUSES.map((code) => speaking.find(({ id }) => id === code)).find(Boolean);
  if (!cause) return speaking.map((check) => ({ check, consequences: [] }));
  const effects = speaking.filter(({ id }) => EFFECTS.has(id));
  return speaking.flatMap((check) => {
    if (!effects.includes(check)) return [{ check, consequences: [] }];
    return check === effects[0] ? [{ check: cause, consequences: effects.filter((one) => one !== cause) }] : [];
  });
}

/** The server-side filter for a search text: a code such as `OSD_DOWN` matches codes, anything else messages. */
export function historyWords(find: string, show: "all" | "now" | "errors", code?: string) {
  const isCode = /^[A-Z][A-Z0-9_]+$/.test(find);
  return {
    code,
    code__contains: isCode ? find : undefined,
    message__contains: isCode ? undefined : find || undefined,
    to: show === "now" ? "null" : undefined,
    severity: show === "errors" ? "HEALTH_ERR" : undefined,
  };
}
