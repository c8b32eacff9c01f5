import { useQuery } from "@tanstack/react-query";
import { queries } from "@/api/queries";

/** Whether the cluster has managed hosts. */
export function useOrchestrated(fsid: string): boolean {
  return useQuery(queries.clusters()).data?.data.find(({ id }) => id === fsid)?.orchestrated ?? false;
}
