import { type QueryKey, queryOptions } from "@tanstack/react-query";
import { api, type Reply, reply } from "./client";
import { keys } from "./keys";
import { ApiProblem } from "./problem";
import type { paths } from "./schema";

/** Retry interval after a failed load; ms. */
export const RETRY = 10_000;

export type Readable = { [P in keyof paths]: paths[P]["get"] extends object ? P : never }[keyof paths];

type Body<P extends Readable> = paths[P]["get"] extends {
  responses: { 200: { content: { "application/json": infer T } } };
}
  ? T
  : never;

/** The schema's type of a list also includes the paginated form. */
export type Data<P extends Readable> =
  Extract<Body<P>, unknown[]> extends never ? Body<P> : Extract<Body<P>, unknown[]>;

export type Row<P extends Readable> = Data<P> extends (infer R)[] ? R : never;

interface Options {
  params?: Record<string, string | number>;
  query?: Record<string, string | number | boolean | undefined>;
  key: QueryKey;
  /**
   * Polling interval in milliseconds, for data that the stream does not cover (space, statistics). At least
   * 60 s: an idle page makes at most two calls a minute. Only running work and grants are polled faster.
   */
  every?: number;
}

/** Refetch delay for rows that were outdated when fetched; ms. */
const CATCH_UP = 15_000;
/** The same for rows that the server knows to be behind. Its cache limits the load on the cluster. */
const BEHIND = 3_000;

/**
 * For data that the server fetches on demand and caches because it is expensive (placement groups): the
 * cached rows may predate the last stream message, and no other message will follow. Refetches until the data
 * is newer than the call.
 */
export function catchUp(known: Reply<unknown> | undefined, error: Error | null): number | false {
  if (error instanceof ApiProblem && error.temporary) return RETRY;
  if (!known || known.stale || known.confirmedAt === null) return false;
  if (known.behind) return BEHIND;
  return known.confirmedAt < known.fetchedAt - 1000 ? CATCH_UP : false;
}

/**
 * A query of the API: `useQuery(read("/api/v2/cluster/{fsid}/df", { params: { fsid }, key: … }))`.
 * Keys that begin with `keys.resource(fsid, name)` are read again when the stream names that resource.
 */
export function read<P extends Readable>(path: P, { params = {}, query, key, every }: Options) {
  return queryOptions<Reply<Data<P>>>({
    queryKey: key,
    queryFn: ({ signal }) => {
      const call = api.GET as (path: string, init: object) => Promise<{ data?: Data<P>; response: Response }>;
      return reply(call(path, { params: { path: params, query }, signal }));
    },
    ...(every === undefined
      ? {}
      : {
          refetchInterval: ({ state: { error } }: { state: { error: Error | null } }) =>
            error instanceof ApiProblem && error.temporary ? RETRY : every,
        }),
  });
}

type Resource<P = Readable> = P extends `/api/v2/cluster/{fsid}/${infer R}` ? R : never;

/** The same for one of a cluster's resources. By default it has that resource's key. */
export function readResource<R extends Resource>(
  fsid: string,
  resource: R,
  options?: Partial<Omit<Options, "params">>,
) {
  return read(`/api/v2/cluster/{fsid}/${resource}`, {
    params: { fsid },
    key: keys.resource(fsid, resource),
    ...options,
  });
}
