import { type Action, action } from "@/api/action";
import { keys } from "@/api/keys";

type Resource = "rbd_image" | "rbd_snapshot" | "rbd_namespace" | "rbd_schedule";

/** Schedules change at once, without a request. */
const refreshOf = (fsid: string, resource: Resource) => (resource === "rbd_schedule" ? [keys.resource(fsid, resource)] : undefined);

export function create(fsid: string, resource: Resource, body: object): Action {
  return action("post", `/api/v2/cluster/{fsid}/${resource}`, { params: { fsid }, body: body as never, refresh: refreshOf(fsid, resource) });
}

export function update(fsid: string, resource: Resource, id: string, body: object): Action {
  return action("patch", `/api/v2/cluster/{fsid}/${resource}/{id}`, { params: { fsid, id }, body: body as never, refresh: refreshOf(fsid, resource) });
}

export function remove(fsid: string, resource: Exclude<Resource, "rbd_image">, id: string): Action {
  return action("delete", `/api/v2/cluster/{fsid}/${resource}/{id}`, { params: { fsid, id }, refresh: refreshOf(fsid, resource) });
}

export function command(fsid: string, resource: "rbd_image" | "rbd_snapshot" | "rbd_trash", id: string, name: string, body: object = {}): Action {
  return action("post", `/api/v2/cluster/{fsid}/${resource}/{id}/command/{command}`, { params: { fsid, id, command: name }, body: body as never });
}
