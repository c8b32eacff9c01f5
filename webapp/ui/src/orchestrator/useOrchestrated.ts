import { useQuery } from "@tanstack/react-query";
import { useCluster } from "@/api/clusters";
import { keys } from "@/api/keys";
import { read } from "@/api/read";

export const orchestratorState = (fsid: string) =>
  read("/api/v2/orchestrator/{id}", { params: { id: fsid }, key: keys.resource(fsid, "orchestrator") });

/** Whether Calamari itself runs the cluster's daemons. */
export function useOwnOrchestrator(fsid: string): boolean {
  return useCluster(fsid)?.orchestrated ?? false;
}

/** The state of cephadm or Rook, if one of them runs the cluster's daemons. */
export function useForeignOrchestrator(fsid: string, enabled = true) {
  const own = useOwnOrchestrator(fsid);
  const state = useQuery({ ...orchestratorState(fsid), enabled: enabled && !own }).data?.data;
  return !own && state && isForeign(state) ? state : undefined;
}

/** Whether the cluster has hosts that Calamari, cephadm or Rook manages. */
export function useOrchestrated(fsid: string, enabled = true): boolean {
  const foreign = useForeignOrchestrator(fsid, enabled);
  return useOwnOrchestrator(fsid) || foreign !== undefined;
}

/** Whether this host or cluster is one of cephadm or Rook. */
export function isForeign({ backend = "calamari" }: { backend?: string }): boolean {
  return backend !== "calamari";
}

/** Whether the server offers this operation on the row now. */
export function offers({ commands }: { commands?: readonly string[] }, command: string): boolean {
  return commands?.includes(command) ?? false;
}
