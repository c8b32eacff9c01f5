import { useQuery } from "@tanstack/react-query";
import { type Data, read, readResource, type Row } from "@/api/read";
import type { ServerRow } from "@/api/types";
import { isForeign, orchestratorState, useOrchestrated } from "./useOrchestrated";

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
  state: orchestratorState,
  types: () => read("/api/v2/daemon_type", { key: ["daemon_type"] }),
};

/** The managed host with this FQDN. */
export function useManagedHost(fsid: string, fqdn: string | null | undefined): HostRow | undefined {
  const rows = useQuery({ ...orchestrator.hosts(fsid), enabled: useOrchestrated(fsid) }).data?.data;
  return rows?.find((host) => host.fqdn === fqdn);
}

/** Stands for a host in paths. The hosts of cephadm and Rook may have the same name in two clusters. */
export const hostId = ({ id, name }: HostRow) => id || name;

/** The servers, and the hosts of cephadm or Rook that are none, because they have neither an agent nor Ceph's daemons. */
export function withEmptyHosts(servers: ServerRow[], hosts: readonly HostRow[] = []): ServerRow[] {
  const known = new Set(servers.map(({ fqdn }) => fqdn));
  const empty = hosts.filter((host) => isForeign(host) && !known.has(host.fqdn));
  return [
    ...servers,
    ...empty.map(({ fqdn, name }): ServerRow => ({
      fqdn,
      hostname: name,
      managed: false,
      last_contact: null,
      boot_time: null,
      ceph_version: null,
      clock_ahead: null,
      services: [],
      agent: { state: "unmanaged", minion_id: null, version: null, period: null, problems: [], manage: false },
    })),
  ];
}

/** User-defined labels; `_no_schedule` marks a draining host. */
export function labelsOf({ labels }: HostRow): string[] {
  return labels.filter((label) => !label.startsWith("_"));
}

/** `/dev/sdb` of n1, as the API names it. */
export function diskId(host: string, path: string): string {
  return `${host}:${path.replace(/^\/dev\//, "").replaceAll("/", "!")}`;
}
