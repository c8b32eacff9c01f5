import type { Data } from "@/api/read";
import type { PoolRow } from "@/api/types";

export type DfRow = Data<"/api/v2/cluster/{fsid}/df">["pools"][number];

/** The share of its quota at which a pool is flagged, as by the default alert rule and the capacity card. */
export const NEAR_QUOTA = 0.9;

export type PoolLevel = "full" | "near" | "checked" | "ok";

/** `checks`: how many active health checks are about the pool. */
export function poolLevel(pool: PoolRow, space: Pick<DfRow, "quota_fill"> | undefined, checks = 0): PoolLevel {
  if (pool.full) return "full";
  if ((space?.quota_fill ?? 0) >= NEAR_QUOTA) return "near";
  return checks > 0 ? "checked" : "ok";
}
