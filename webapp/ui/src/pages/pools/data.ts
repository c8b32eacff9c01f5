import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { keys } from "@/api/keys";
import { type Data, read, type Row } from "@/api/read";
import type { PoolRow } from "@/api/types";
import { type CheckRow, checksQuery } from "@/pages/health/data";

export type DfRow = Data<"/api/v2/cluster/{fsid}/df">["pools"][number];
export type ProfileRow = Row<"/api/v2/cluster/{fsid}/erasure_profile">;
export type SnapshotRow = Row<"/api/v2/cluster/{fsid}/snapshot">;
export type RuleRow = Row<"/api/v2/cluster/{fsid}/crush_rule">;

/** Polled: the stream does not report changes. */
const SPACE = 60_000;

/** The share of its quota at which a pool is flagged, like an OSD's nearfull ratio. */
const NEAR = 0.85;

/** How much of its quota a pool has used, of bytes or objects, whichever is nearer; null without a quota. */
export function quotaShare(
  { quota_max_bytes: bytes, quota_max_objects: objects }: Pick<PoolRow, "quota_max_bytes" | "quota_max_objects">,
  stats: Pick<DfRow["stats"], "stored" | "objects"> | undefined,
): number | null {
  if (!stats || (!bytes && !objects)) return null;
  return Math.max(bytes ? stats.stored / bytes : 0, objects ? stats.objects / objects : 0);
}

export type PoolLevel = "full" | "near" | "checked" | "ok";

/** `checks`: how many active health checks are about the pool. */
export function poolLevel(pool: PoolRow, stats: DfRow["stats"] | undefined, checks = 0): PoolLevel {
  if (pool.full) return "full";
  if ((quotaShare(pool, stats) ?? 0) >= NEAR) return "near";
  return checks > 0 ? "checked" : "ok";
}

/** Of each pool, by its id, how many active checks name it or one of its placement groups. */
export function checksOfPools(pools: readonly PoolRow[], checks: readonly CheckRow[]): Map<number, number> {
  const ids = new Map(pools.map(({ id, name }) => [name, id ?? undefined]));
  const found = new Map<number, number>();
  for (const { active, muted, objects } of checks) {
    if (!active || muted) continue;
    const named = objects.flatMap(({ kind, id }) => (kind === "pool" ? [ids.get(id)] : kind === "pg" ? [Number(id.split(".")[0])] : []));
    for (const id of new Set(named)) if (id !== undefined) found.set(id, (found.get(id) ?? 0) + 1);
  }
  return found;
}

export function useCheckedPools(fsid: string, pools: readonly PoolRow[] | undefined): Map<number, number> {
  const checks = useQuery(checksQuery(fsid)).data?.data;
  return useMemo(() => checksOfPools(pools ?? [], checks ?? []), [pools, checks]);
}

export const poolQueries = {
  df: (fsid: string) =>
    read("/api/v2/cluster/{fsid}/df", { params: { fsid }, key: keys.resource(fsid, "df"), every: SPACE }),
  profiles: (fsid: string) =>
    read("/api/v2/cluster/{fsid}/erasure_profile", { params: { fsid }, key: keys.resource(fsid, "erasure_profile") }),
  rules: (fsid: string) =>
    read("/api/v2/cluster/{fsid}/crush_rule", { params: { fsid }, key: keys.resource(fsid, "crush_rule") }),
  snapshots: (fsid: string, pool: number) =>
    read("/api/v2/cluster/{fsid}/pool/{parent}/snapshot", {
      params: { fsid, parent: pool },
      key: [...keys.resource(fsid, "snapshot"), pool],
    }),
};
