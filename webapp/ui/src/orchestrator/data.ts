import { useQuery } from "@tanstack/react-query";
import { keys } from "@/api/keys";
import { type Data, read, readResource, type Row } from "@/api/read";
import { useOrchestrated } from "./useOrchestrated";

/** A managed host; a `ServerRow` is any host that reports. */
export type HostRow = Row<"/api/v2/host">;
export type DiskRow = Row<"/api/v2/cluster/{fsid}/disk">;
export type DaemonRow = Row<"/api/v2/cluster/{fsid}/daemon">;
export type ServiceRow = Row<"/api/v2/cluster/{fsid}/service">;
export type Removal = Row<"/api/v2/cluster/{fsid}/osd_removal">;
export type DaemonType = Row<"/api/v2/daemon_type">;
export type Orchestrator = Data<"/api/v2/orchestrator/{id}">;

/** A cluster's desired and reported state. The stream names each resource that changes. */
export const orchestrator = {
  hosts: (fsid: string) => readResource(fsid, "host"),
  disks: (fsid: string) => readResource(fsid, "disk"),
  daemons: (fsid: string) => readResource(fsid, "daemon"),
  services: (fsid: string) => readResource(fsid, "service"),
  removals: (fsid: string) => readResource(fsid, "osd_removal"),
  state: (fsid: string) =>
    read("/api/v2/orchestrator/{id}", { params: { id: fsid }, key: keys.resource(fsid, "orchestrator") }),
  types: () => read("/api/v2/daemon_type", { key: ["daemon_type"] }),
};

/** The managed host with this FQDN. */
export function useManagedHost(fsid: string, fqdn: string | null | undefined): HostRow | undefined {
  const rows = useQuery({ ...orchestrator.hosts(fsid), enabled: useOrchestrated(fsid) }).data?.data;
  return rows?.find((host) => host.fqdn === fqdn);
}

/** User-defined labels; `_no_schedule` marks a draining host. */
export function labelsOf({ labels }: HostRow): string[] {
  return labels.filter((label) => !label.startsWith("_"));
}

/** `/dev/sdb` of n1, as the API names it. */
export function diskId(host: string, path: string): string {
  return `${host}:${path.replace(/^\/dev\//, "").replaceAll("/", "!")}`;
}
