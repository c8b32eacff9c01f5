import { useQuery } from "@tanstack/react-query";
import { keys } from "@/api/keys";
import { readResource } from "@/api/read";

/** A cluster has at most one that is open. */
export function useOpenIncident(fsid: string) {
  const key = [...keys.resource(fsid, "incident"), "open"];
  const open = { ended_at: "null", fields: "id,ended_at,conclusion" };
  const query = useQuery(readResource(fsid, "incident", { key, query: open }));
  return query.data?.data.find((row) => !row.ended_at);
}
