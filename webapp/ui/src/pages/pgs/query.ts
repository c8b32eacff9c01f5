/** The parts of `ceph pg <id> query` that the UI shows. */

export interface PgPeer {
  /** Number of the OSD; in an erasure-coded pool also which shard it holds. */
  osd: number;
  shard: string | null;
  lastUpdate: string;
  /** The primary's own last update is another: it has not caught up. */
  behind: boolean;
  missing: number;
  /** The backfill position; null if it is not being backfilled. */
  backfill: string | null;
  incomplete: boolean;
}

export interface PgStep {
  name: string;
  since: string | null;
  /** Why it does not go on, in Ceph's words. */
  reasons: string[];
  facts: { key: "probing" | "downOsds" | "backfillTargets" | "waitingOnBackfill"; osds: number[] }[];
  recovering: number;
  unfoundAt: { osd: string; status: string }[];
}

export interface PgView {
  epoch: number | null;
  lastScrub: string | null;
  lastDeepScrub: string | null;
  lastCleanScrub: string | null;
  lastChange: string | null;
  lastActive: string | null;
  lastClean: string | null;
  scrubbing: boolean;
  sums: Record<string, number>;
  logSize: number | null;
  snapTrims: number;
  blockedBy: number[];
  peers: PgPeer[];
  steps: PgStep[];
}

type Json = Record<string, unknown>;

const object = (value: unknown): Json =>
  typeof value === "object" && value !== null && !Array.isArray(value) ? (value as Json) : {};
const items = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);
const text = (value: unknown): string => (typeof value === "string" ? value : "");
const amount = (value: unknown): number => (typeof value === "number" ? value : 0);

/** `3` and `"3(1)"`, the second shard of an erasure-coded group on osd.3. */
function osdNumber(value: unknown): number {
  return Number.parseInt(String(value), 10);
}

function osdNumbers(value: unknown): number[] {
  return items(value)
    .map(osdNumber)
    .filter((osd) => osd >= 0);
}

/** Ceph writes `2026-11-22T00:26:41.347745+0000`, and `0.000000` for never. */
export function cephTime(value: unknown): string | null {
  const found = /^(\d{4}-\d{2}-\d{2})[T ]([\d:]+(?:\.\d{1,6})?)(?:\+0000|Z)?$/.exec(text(value));
  return found ? `${found[1]}T${found[2]}Z` : null;
}

/** Parts that this Ceph release does not report are empty. */
export function readQuery(raw: unknown): PgView {
  const query = object(raw);
  const info = object(query.info);
  const stats = object(info.stats);
  const history = object(info.history);
  const sums = Object.fromEntries(
    Object.entries(object(stats.stat_sum)).filter((entry): entry is [string, number] => typeof entry[1] === "number"),
  );
  return {
    epoch: typeof query.epoch === "number" ? query.epoch : null,
    lastScrub: cephTime(history.last_scrub_stamp),
    lastDeepScrub: cephTime(history.last_deep_scrub_stamp),
    lastCleanScrub: cephTime(history.last_clean_scrub_stamp),
    lastChange: cephTime(stats.last_change),
    lastActive: cephTime(stats.last_active),
    lastClean: cephTime(stats.last_clean),
    scrubbing: object(query.scrubber).active === true,
    sums,
    logSize: typeof stats.log_size === "number" ? stats.log_size : null,
    snapTrims: amount(query.snap_trimq_len),
    blockedBy: osdNumbers(stats.blocked_by),
    peers: items(query.peer_info).map((peer) => readPeer(object(peer), text(info.last_update))),
    steps: items(query.recovery_state).map((step) => readStep(object(step))),
  };
}

function readPeer(peer: Json, newest: string): PgPeer {
  const name = String(peer.peer ?? "");
  const backfill = text(peer.last_backfill);
  const lastUpdate = text(peer.last_update);
  return {
    osd: osdNumber(name),
    shard: /\((\d+)\)/.exec(name)?.[1] ?? null,
    lastUpdate,
    behind: lastUpdate !== newest,
    missing: amount(object(object(peer.stats).stat_sum).num_objects_missing),
    backfill: backfill === "MAX" || backfill === "" ? null : backfill,
    incomplete: peer.incomplete === 1 || peer.incomplete === true,
  };
}

function readStep(step: Json): PgStep {
  const progress = object(step.recovery_progress);
  const facts = [
    { key: "probing" as const, osds: osdNumbers(step.probing_osds) },
    { key: "downOsds" as const, osds: osdNumbers(step.down_osds_we_would_probe) },
    { key: "backfillTargets" as const, osds: osdNumbers(progress.backfill_targets) },
    { key: "waitingOnBackfill" as const, osds: osdNumbers(progress.waiting_on_backfill) },
  ];
  return {
    name: text(step.name),
    since: cephTime(step.enter_time),
    reasons: [
      text(step.comment),
      text(step.blocked),
      ...items(step.peering_blocked_by).map((one) => text(object(one).comment)),
      ...items(step.peering_blocked_by_detail).map((one) => text(object(one).detail)),
    ].filter((one) => one !== ""),
    facts: facts.filter(({ osds }) => osds.length > 0),
    recovering: items(progress.recovering).length,
    unfoundAt: items(step.might_have_unfound).map((one) => ({
      osd: String(object(one).osd ?? ""),
      status: text(object(one).status),
    })),
  };
}
