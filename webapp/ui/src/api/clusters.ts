import { useQuery } from "@tanstack/react-query";
import { queries } from "./queries";
import type { ClusterRow } from "./types";

/** Its name, with the beginning of its fsid if another cluster has the same. */
export function clusterLabel(
  { id, name }: Pick<ClusterRow, "id" | "name">,
  all: readonly Pick<ClusterRow, "id" | "name">[],
): string {
  return all.some((other) => other.name === name && other.id !== id) ? `${name} (${id.slice(0, 8)})` : name;
}

/** Out of the list that every page has loaded. */
export function useCluster(fsid: string): ClusterRow | undefined {
  return useQuery(queries.clusters()).data?.data.find(({ id }) => id === fsid);
}

/** Whether the server reaches the cluster with a key. Hosts without agents are normal there. */
export function useIsConnected(fsid: string): boolean {
  return useCluster(fsid)?.connected === true;
}

/** Set while no manager answers; `answeredAt` is in epoch milliseconds, null if none ever has. */
export function useLostManager(fsid: string): { answeredAt: number | null } | undefined {
  const reply = useQuery(queries.clusters()).data;
  const cluster = reply?.data.find(({ id }) => id === fsid);
  if (!reply || !cluster?.pg_summary_stale) return undefined;
  return { answeredAt: cluster.pg_summary_age === null ? null : reply.fetchedAt - cluster.pg_summary_age * 1000 };
}
