import { type UseQueryResult, keepPreviousData, queryOptions, useQuery } from "@tanstack/react-query";
import type { Action } from "./action";
import { api } from "./client";

/** Calls to these resources map to Ceph, Salt or calamari-ctl commands; the others are internal to Calamari. */
const RUNS = /^\/api\/v2\/(cluster(?:\/[^/]+\/(?!rbd_schedule).|$)|cluster_spec\b|key\b|host\b|orchestrator\b)/;

interface Change {
  method: Action["method"];
  path: string;
  body?: unknown;
}

/** In the form that the server expects: relative to `/api/v2/`, one call each. */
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
      // The plan depends on the cluster's current state.
      gcTime: 0,
      retry: false,
      refetchInterval: false,
    }),
  );
  return changes.length > 0 ? query : null;
}
