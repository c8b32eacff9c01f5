import { useDebouncedValue } from "@mantine/hooks";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import type { Action, BodyOf } from "./action";
import { api } from "./client";

/** Calls to these resources map to Ceph, Salt or calamari-ctl commands; the others are internal to Calamari. */
const RUNS = /^\/api\/v2\/(cluster(?:\/[^/]+\/(?!rbd_schedule|finding).|$)|cluster_spec\b|key\b|host\b|orchestrator\b)/;

type Change = BodyOf<"/api/v2/preview/commands", "post">["changes"][number];

/** In the form that the server expects: relative to `/api/v2/`, one call each. */
export function changesOf(actions: readonly Action[]): Change[] {
  return actions
    .filter(({ path }) => RUNS.test(path))
    .flatMap(({ method, path, body }) => {
      const below = path.replace("/api/v2/", "");
      if (!Array.isArray(body)) return { method, path: below, body };
      return (body as { id: string }[]).map(({ id, ...rest }) => ({
        method,
        path: `${below}/${encodeURIComponent(id)}`,
        body: rest,
      }));
    });
}

/** Returns the error of the action's dry run, if it has one. */
export async function refusalOf(action: Action, signal: AbortSignal): Promise<unknown> {
  const changes = changesOf([action]);
  if (changes.length === 0) return undefined;
  return api.POST("/api/v2/preview/commands", { body: { changes }, signal }).then(
    () => undefined,
    (error: unknown) => error,
  );
}

/** Debounce before a form's calls are planned; ms. */
const TYPING = 400;

/**
 * The server's dry run of actions: their commands and warnings, or their refusal. Null: none of them is a
 * command. While it is `pending`, `data` is that of earlier actions.
 */
export function usePlanOf(actions: readonly Action[]) {
  const now = JSON.stringify(changesOf(actions));
  const [settled] = useDebouncedValue(now, TYPING);
  const { data, error, isFetching } = useQuery({
    queryKey: ["commands", settled],
    queryFn: async ({ signal }) =>
      (await api.POST("/api/v2/preview/commands", { body: { changes: JSON.parse(settled) }, signal })).data!,
    enabled: settled !== "[]",
    placeholderData: keepPreviousData,
    // The plan depends on the cluster's current state.
    gcTime: 0,
    retry: false,
    refetchInterval: false,
  });
  return now === "[]" ? null : { data, error, pending: settled !== now || isFetching };
}

/** In the form that a cluster's `preview` expects. It simulates only creations and changes, so any other call is an error. */
export function previewOf(fsid: string, actions: readonly Action[]) {
  return actions.map(({ method, path, body }) => {
    if (method !== "POST" && method !== "PATCH") throw new Error(`${method} has no preview`);
    return { method, path: path.replace(`/api/v2/cluster/${fsid}/`, ""), body };
  });
}
