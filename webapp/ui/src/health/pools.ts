import type { Data } from "@/api/read";
import type { PoolRow } from "@/api/types";

export type DfRow = Data<"/api/v2/cluster/{fsid}/df">["pools"][number];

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
