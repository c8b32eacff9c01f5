import { useQuery } from "@tanstack/react-query";
import { useIsConnected } from "@/api/clusters";
import { keys } from "@/api/keys";
import { read, type Row } from "@/api/read";

export type ConnectionRow = Row<"/api/v2/connection">;
export type Profile = ConnectionRow["profile"];

/** Each allows all that the former ones do. */
export const PROFILES: readonly Profile[] = ["read_only", "manage", "storage"];

export const connectionQueries = {
  all: () => read("/api/v2/connection", { key: keys.connections() }),
  profiles: () => read("/api/v2/connection_profile", { key: ["connection_profile"] }),
};

/** The connection of a cluster. Nothing is read for a cluster that has none. */
export function useConnection(fsid: string) {
  const connected = useIsConnected(fsid);
  const query = useQuery({ ...connectionQueries.all(), enabled: connected });
  return { connected, query, row: connected ? query.data?.data.find(({ id }) => id === fsid) : undefined };
}
