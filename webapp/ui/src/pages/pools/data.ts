import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { keys } from "@/api/keys";
import { read, readResource, type Row } from "@/api/read";
import type { PoolRow } from "@/api/types";
import { type CheckRow, checksQuery } from "@/health/data";

export type ProfileRow = Row<"/api/v2/cluster/{fsid}/erasure_profile">;
export type SnapshotRow = Row<"/api/v2/cluster/{fsid}/snapshot">;
export type RuleRow = Row<"/api/v2/cluster/{fsid}/crush_rule">;

/** Polled: the stream does not report changes. */
const SPACE = 60_000;

/** Of each pool, by its id, how many active checks name it or one of its placement groups. */
export function checksOfPools(pools: readonly PoolRow[], checks: readonly CheckRow[]): Map<number, number> {
  const ids = new Map(pools.map(({ id, name }) => [name, id ?? undefined]));
  const found = new Map<number, number>();
  for (const { active, muted, objects } of checks) {
    if (!active || muted) continue;
    const named = objects.flatMap(({ kind, id }) =>
      kind === "pool" ? [ids.get(id)] : kind === "pg" ? [Number(id.split(".")[0])] : [],
    );
    for (const id of new Set(named)) if (id !== undefined) found.set(id, (found.get(id) ?? 0) + 1);
  }
  return found;
}

export function useCheckedPools(fsid: string, pools: readonly PoolRow[] | undefined): Map<number, number> {
  const checks = useQuery(checksQuery(fsid)).data?.data;
  return useMemo(() => checksOfPools(pools ?? [], checks ?? []), [pools, checks]);
}

export const poolQueries = {
  df: (fsid: string) => readResource(fsid, "df", { every: SPACE }),
  profiles: (fsid: string) => readResource(fsid, "erasure_profile"),
  rules: (fsid: string) => readResource(fsid, "crush_rule"),
  snapshots: (fsid: string, pool: number) =>
    read("/api/v2/cluster/{fsid}/pool/{parent}/snapshot", {
      params: { fsid, parent: pool },
      key: [...keys.resource(fsid, "snapshot"), pool],
    }),
};
