import type { Action } from "@/api/action";
import { readResource, type Row } from "@/api/read";
import { remove, type Update } from "@/api/resources";
import type { PoolRow } from "@/api/types";
import { formerly } from "@/components/forms";
import type { DfRow } from "@/health/pools";

export type TierRow = Row<"/api/v2/cluster/{fsid}/cache_tier">;

export const MODES = ["writeback", "readproxy", "proxy", "readonly", "none"] as const;
export type TierMode = (typeof MODES)[number];

export const tierQuery = (fsid: string) => readResource(fsid, "cache_tier");

/** A mode that a newer Ceph may add is none of ours. */
export function knownMode(mode: string): TierMode | null {
  return MODES.find((one) => one === mode) ?? null;
}

/** From writeback the monitors allow only modes that still see what was not written back. */
export function reachable(mode: string): TierMode[] {
  return MODES.filter((one) => one === mode || mode !== "writeback" || one === "proxy" || one === "readproxy");
}

/** Pools that could become the cache of another: replicated, in no tier yet, and, as far as is known, empty. */
export function cacheCandidates(base: PoolRow, pools: PoolRow[], tiers: TierRow[], df: DfRow[] | undefined): string[] {
  const taken = new Set(tiers.flatMap((tier) => [tier.pool_id, tier.cache_pool_id]));
  const holds = new Set(df?.filter(({ stats }) => stats.objects > 0).map(({ id }) => id));
  return pools
    .filter(
      ({ id, type }) => id !== null && id !== base.id && type === "replicated" && !taken.has(id) && !holds.has(id),
    )
    .flatMap(({ name }) => name ?? []);
}

/** The server does it in the order that loses nothing, and stops where a step fails. */
export function removeTier(fsid: string, { id }: TierRow): Action {
  return remove(fsid, "cache_tier", id);
}

/** What takes a change back; nothing where the monitors do not allow the way back. */
export function formerTier(tier: TierRow, changed: Update<"cache_tier">): Update<"cache_tier"> | undefined {
  if (changed.mode === "writeback" && !reachable("writeback").some((mode) => mode === tier.mode)) return undefined;
  return formerly(tier, changed);
}
