import { useQuery } from "@tanstack/react-query";
import { useCluster } from "@/api/clusters";
import { keys } from "@/api/keys";
import { read } from "@/api/read";
import type { OsdRow } from "@/api/types";
import { type DaemonRow, type HostRow, orchestrator, type Removal } from "@/orchestrator/data";
import { useForeignOrchestrator, useOrchestrated } from "@/orchestrator/useOrchestrated";

/** An OSD on a managed host. */
export interface ManagedOsd {
  host: HostRow;
  /** Undefined when nothing of it is left on the host. */
  daemon: DaemonRow | undefined;
  /** Set while it is being removed or waits for a new disk. */
  removal: Removal | undefined;
  /** Why it cannot be removed or replaced here; empty if it can. */
  whyNot: string;
  /** A replacement wipes the old disk, as cephadm does from Ceph 19 on. */
  wipes: boolean;
}

const ALWAYS_WIPES = 19;

/** Undefined for an OSD on an unmanaged host. */
export function useManagedOsd(fsid: string, osd: OsdRow | undefined): ManagedOsd | undefined {
  const enabled = useOrchestrated(fsid);
  const foreign = useForeignOrchestrator(fsid);
  const release = useCluster(fsid)?.release;
  const hosts = useQuery({ ...orchestrator.hosts(fsid), enabled }).data?.data;
  const removal = useQuery({ ...orchestrator.removals(fsid), enabled }).data?.data.find((one) => one.osd === osd?.id);
  // Ceph forgets the host of a destroyed OSD.
  const host = hosts?.find(({ fqdn, name }) => fqdn === osd?.server || name === removal?.host);
  const id = `osd.${osd?.id}`;
  const daemon = useQuery({
    ...read("/api/v2/cluster/{fsid}/daemon/{id}", {
      params: { fsid, id },
      key: [...keys.resource(fsid, "daemon"), id],
    }),
    enabled: host !== undefined,
  });
  if (!host) return undefined;
  return {
    host,
    daemon: daemon.error ? undefined : daemon.data?.data,
    removal,
    whyNot: foreign?.why_no_commands ?? "",
    wipes: foreign !== undefined && (release ?? ALWAYS_WIPES) >= ALWAYS_WIPES,
  };
}

export const STAGES = ["empty", "stop", "swap", "make"] as const;
export type Stage = (typeof STAGES)[number];

/** The stages that the UI shows; the server's phases are finer. */
export function stageOf({
  phase,
  new_disk: chosen,
  new_disks: come,
}: Pick<Removal, "phase" | "new_disk" | "new_disks">): Stage {
  switch (phase) {
    case "draining":
      return "empty";
    case "stopping":
    case "ending":
    case "cleaning":
      return "stop";
    case "waiting_for_disk":
      return "swap";
    default:
      // Of several new disks somebody has to choose one.
      return chosen === "" && come.length > 1 ? "swap" : "make";
  }
}
