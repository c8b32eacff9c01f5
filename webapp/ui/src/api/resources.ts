/** Changes to a cluster's resources by their names. The schema decides which exist, and what their bodies are. */

import { type Action, actionAt, type BodyOf, type Method } from "./action";
import { keys } from "./keys";
import type { paths } from "./schema";

type Base = "/api/v2/cluster/{fsid}";
const BASE: Base = "/api/v2/cluster/{fsid}";

/** The resources that take this method at `<resource><Rest>`. */
type Having<M extends Method, Rest extends string, P = keyof paths> = P extends keyof paths &
  `${Base}/${infer R}${Rest}`
  ? paths[P][M] extends object
    ? R
    : never
  : never;
type Verb<R extends string, P = keyof paths> = P extends `${Base}/${R}/{id}/command/${infer V}`
  ? Exclude<V, "{command}">
  : never;
type Input<M extends Method, P extends string> = BodyOf<`${Base}/${P}` & keyof paths, M>;

export type Creation<R extends string> = Input<"post", R>;
export type Update<R extends string> = Input<"patch", `${R}/{id}`>;
export type Arguments<R extends string, V extends string> = Input<"post", `${R}/{id}/command/${V}`>;

/** RBD schedules change at once, without a request that the stream would report. */
const refreshOf = (fsid: string, resource: string) =>
  resource === "rbd_schedule" ? [keys.resource(fsid, resource)] : undefined;

export function create<R extends Having<"post", "">>(fsid: string, resource: R, body: Creation<R>): Action {
  return actionAt("post", `${BASE}/${resource}`, { params: { fsid }, body, refresh: refreshOf(fsid, resource) });
}

export function update<R extends Having<"patch", "/{id}">>(
  fsid: string,
  resource: R,
  id: string | number,
  body: Update<R>,
): Action {
  return actionAt("patch", `${BASE}/${resource}/{id}`, {
    params: { fsid, id },
    body,
    refresh: refreshOf(fsid, resource),
  });
}

export function remove(fsid: string, resource: Having<"delete", "/{id}">, id: string | number): Action {
  return actionAt("delete", `${BASE}/${resource}/{id}`, { params: { fsid, id }, refresh: refreshOf(fsid, resource) });
}

export function command<R extends Having<"post", "/{id}/command/{command}">, V extends Verb<R>>(
  fsid: string,
  resource: R,
  id: string | number,
  verb: V,
  body?: Arguments<R, V>,
): Action {
  return actionAt("post", `${BASE}/${resource}/{id}/command/${verb}`, { params: { fsid, id }, body: body ?? {} });
}
