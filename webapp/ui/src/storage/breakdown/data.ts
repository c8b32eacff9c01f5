/** Where the space has gone. The server makes the rows add up; this only lays them out. */

import { keys } from "@/api/keys";
import { type Data, read, readResource } from "@/api/read";

export type PoolBreakdown = Data<"/api/v2/cluster/{fsid}/breakdown">["pools"][number];
export type BreakdownRow = PoolBreakdown["breakdown"][number];
export type RawRow = PoolBreakdown["raw"][number];
export type LargeObject = BreakdownRow["largest"][number];
export type Measurement = NonNullable<PoolBreakdown["measurement"]>;

/** Milliseconds. The stream also has these read again while the used space changes. */
const EVERY = 60_000;
/** What was read for an earlier page may have missed changes since; ms. */
const REUSED = 5_000;

export const breakdownKey = (fsid: string) => keys.resource(fsid, "breakdown");

export const breakdownQueries = {
  cluster: (fsid: string) => ({ ...readResource(fsid, "breakdown", { every: EVERY }), staleTime: REUSED }),
  pool: (fsid: string, id: number) => ({
    ...read("/api/v2/cluster/{fsid}/pool/{id}/contents", {
      params: { fsid, id },
      key: [...breakdownKey(fsid), id],
      every: EVERY,
    }),
    staleTime: REUSED,
  }),
};

/** A part of a bar, in fractions of its length. */
export interface Span {
  from: number;
  length: number;
}

export const sumOf = (rows: readonly { bytes: number }[]) => rows.reduce((sum, { bytes }) => sum + bytes, 0);

/** Returns a span for each amount, which begins where the one before it ends. A negative amount leads back. */
export function spansOf(amounts: readonly number[]): Span[] {
  const ends: number[] = [];
  for (const amount of amounts) ends.push((ends.at(-1) ?? 0) + amount);
  const scale = Math.max(1, ...ends);
  return amounts.map((amount, at) => ({
    from: Math.max(0, Math.min(ends[at]!, ends[at]! - amount)) / scale,
    length: Math.abs(amount) / scale,
  }));
}

/** How a part of a bar is drawn. Its row says the same in words. */
export type Look = "live" | "freeable" | "overhead" | "unexplained" | "saved" | "free";

const LOOKS: Partial<Record<string, Look>> = {
  snapshots: "freeable",
  trash: "freeable",
  garbage: "freeable",
  uploads: "freeable",
  old_versions: "freeable",
  unexplained: "unexplained",
  redundancy: "overhead",
  padding: "overhead",
  osd_metadata: "overhead",
  saved: "saved",
  free: "free",
};

export const lookOf = (kind: BreakdownRow["kind"] | RawRow["kind"]): Look => LOOKS[kind] ?? "live";

/** Returns the rows that hold anything, the largest first. */
export function largestFirst<T extends { bytes: number }>(rows: readonly T[]): T[] {
  return rows.filter(({ bytes }) => bytes > 0).toSorted((a, b) => b.bytes - a.bytes);
}

/** Returns the snapshots and the trash of the pools that hold images, the largest first. */
export function freeableOfRbd(pools: readonly PoolBreakdown[]): { pool: PoolBreakdown; row: BreakdownRow }[] {
  return pools
    .filter(({ breakdown }) => breakdown.some(({ kind }) => kind === "rbd" || kind === "trash"))
    .flatMap((pool) => pool.breakdown.map((row) => ({ pool, row })))
    .filter(({ row }) => (row.kind === "snapshots" || row.kind === "trash") && (row.bytes > 0 || row.largest.length))
    .toSorted((a, b) => b.row.bytes - a.row.bytes);
}
