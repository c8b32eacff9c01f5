/** Builds the API body that bootstraps a cluster from the form's values. */

import type { Parsed } from "@/components/sheets";
import type { DiskRow } from "./data";
import type { Members } from "./specs";

/** Default number of replicas, each on a different host. */
const DEFAULT_SIZE = 3;

export interface NewCluster {
  /** The bootstrap host. */
  host: string;
  join: string[];
  services: Members[];
  settings?: Record<string, Record<string, string>>;
}

/** `parsed`: `hosts` in their order, `which` disks, and the `disks` that were chosen one by one. */
export function newCluster({ hosts, which, disks, replicas }: Parsed, known: readonly DiskRow[]): NewCluster {
  const [host = "", ...join] = (hosts ?? []) as string[];
  const chosen = new Set(disks as string[] | undefined);
  const services = which === "all" ? [EVERY_DISK] : disksOf(known.filter(({ id }) => chosen.has(id)));
  const size = Number(replicas ?? Math.min(DEFAULT_SIZE, Math.max(join.length + 1, 2)));
  return {
    host,
    join,
    services,
    ...(size === DEFAULT_SIZE ? {} : { settings: { global: { osd_pool_default_size: String(size) } } }),
  };
}

const EVERY_DISK = {
  service_type: "osd",
  service_id: "all",
  placement: { host_pattern: "*" },
  data_devices: { all: true },
};

/** A service for each host: its disks by names that outlast a boot, where they have such. */
function disksOf(disks: readonly DiskRow[]): Members[] {
  const hosts = [...new Set(disks.map(({ host }) => host))];
  return hosts.map((host) => ({
    service_type: "osd",
    service_id: host,
    placement: { hosts: [host] },
    data_devices: {
      paths: disks
        .filter((disk) => disk.host === host)
        .map(({ path, names }) => names?.find((name) => name.startsWith("/dev/disk/by-id/")) ?? path),
    },
  }));
}
