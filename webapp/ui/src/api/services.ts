import { useQuery } from "@tanstack/react-query";
import { queries } from "./queries";

/** As Ceph names the application of a pool. */
export type Service = "rbd" | "cephfs" | "rgw" | "nfs";

/**
 * Returns a test for the services that no pool is used for. A service without daemons still has its pools, so
 * an outage does not hide it. If the pools cannot be read, no service counts as lacking.
 */
export function useLacksService(fsid: string | undefined): (service: Service) => boolean {
  const pools = useQuery({ ...queries.pools(fsid ?? ""), enabled: fsid !== undefined });
  return (service) => !pools.isError && !pools.data?.data.some(({ applications }) => applications.includes(service));
}
