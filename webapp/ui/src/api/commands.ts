import { type UseQueryResult, keepPreviousData, queryOptions, useQuery } from "@tanstack/react-query";
import type { Action } from "./action";
import { api } from "./client";

/** Calls of these become commands, of Ceph, Salt or calamari-ctl; what others do is known to Calamari alone. */
const RUNS = /^\/api\/v2\/(cluster(?:\/[^/]+\/.|$)|cluster_spec\b|key\b|host\b|orchestrator\b)/;

interface Change {
  method: Action["method"];
  path: string;
  body?: unknown;
}

/** As the server is asked about them: below `/api/v2/`, and one by one. */
export function changesOf(actions: readonly Action[]): Change[] {
  return actions
    .filter(({ path }) => RUNS.test(path))
    .flatMap(({ method, path, body }) => {
      const below = path.replace("/api/v2/", "");
      if (!Array.isArray(body)) return { method, path: below, body };
      return (body as { id: string }[]).map(({ id, ...rest }) => ({ method, path: `${below}/${encodeURIComponent(id)}`, body: rest }));
    });
}

/** What actions would run, line by line, as the server plans it; null: none of them is a command. */
export function useCommandsOf(actions: readonly Action[]): UseQueryResult<string[], Error> | null {
  const changes = changesOf(actions);
  const query = useQuery(
    queryOptions<string[], Error>({
      queryKey: ["commands", changes],
      queryFn: async ({ signal }) => (await api.POST("/api/v2/preview/commands", { body: { changes } as never, signal })).data!.commands,
      enabled: changes.length > 0,
      placeholderData: keepPreviousData,
      // What is true now may be planned otherwise a minute later.
      gcTime: 0,
      retry: false,
      refetchInterval: false,
    }),
  );
  return changes.length > 0 ? query : null;
}
