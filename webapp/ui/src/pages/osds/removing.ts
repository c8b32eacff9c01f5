import { useQuery } from "@tanstack/react-query";
import { keys } from "@/api/keys";
import { read } from "@/api/read";
import type { OsdRow } from "@/api/types";
import { type DaemonRow, type HostRow, orchestrator, type Removal, useManagedHost } from "@/orchestrator/data";

/** An OSD on a managed host. */
export interface ManagedOsd {
  host: HostRow;
  /** Undefined when nothing of it is left on the host. */
  daemon: DaemonRow | undefined;
  /** Set while it is being removed or waits for a new disk. */
  removal: Removal | undefined;
}

/** Undefined for an OSD on an unmanaged host; then nothing is fetched. */
export function useManagedOsd(fsid: string, osd: OsdRow | undefined): ManagedOsd | undefined {
  const host = useManagedHost(fsid, osd?.server);
  const id = `osd.${osd?.id}`;
  const daemon = useQuery({
    ...read("/api/v2/cluster/{fsid}/daemon/{id}", {
      params: { fsid, id },
      key: [...keys.resource(fsid, "daemon"), id],
    }),
    enabled: host !== undefined,
  });
  const removals = useQuery({ ...orchestrator.removals(fsid), enabled: host !== undefined }).data?.data;
  if (!host) return undefined;
  return {
    host,
    daemon: daemon.error ? undefined : daemon.data?.data,
    removal: removals?.find((one) => one.osd === osd?.id),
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
