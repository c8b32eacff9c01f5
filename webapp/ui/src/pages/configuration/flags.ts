/** What an operator may set for the whole cluster, the gravest first. */
export const CLUSTER_FLAGS = [
  "pause",
  "noup",
  "nodown",
  "noin",
  "noout",
  "nobackfill",
  "norebalance",
  "norecover",
  "noscrub",
  "nodeep-scrub",
  "nosnaptrim",
  "notieragent",
] as const;
export type Flag = (typeof CLUSTER_FLAGS)[number];

/** What a host, another CRUSH bucket, a device class or an OSD can have. */
export const PART_FLAGS = ["noout", "noin", "noup", "nodown"] as const;

/** Flags that block recovery or backfill. */
export const HOLDING: ReadonlySet<string> = new Set([
  "noout",
  "noin",
  "noup",
  "nobackfill",
  "norebalance",
  "norecover",
]);

export function isFlag(name: string): name is Flag {
  return (CLUSTER_FLAGS as readonly string[]).includes(name);
}

/** For how long, in seconds; an empty choice is "until somebody unsets it". */
export const TIMES = [1800, 3600, 2 * 3600, 4 * 3600, 8 * 3600, 24 * 3600, 7 * 24 * 3600] as const;
