import { type Action, action } from "@/api/action";

type Resource = "subvolume" | "subvolume_group" | "subvolume_snapshot";

export function create(fsid: string, resource: Resource, body: object): Action {
  return action("post", `/api/v2/cluster/{fsid}/${resource}`, { params: { fsid }, body: body as never });
}

export function update(fsid: string, id: string, body: object): Action {
  return action("patch", "/api/v2/cluster/{fsid}/subvolume/{id}", { params: { fsid, id }, body });
}

export function remove(fsid: string, resource: Exclude<Resource, "subvolume">, id: string): Action {
  return action("delete", `/api/v2/cluster/{fsid}/${resource}/{id}`, { params: { fsid, id } });
}

export function forceGroupRemoval(fsid: string, id: string): Action {
  return action("post", "/api/v2/cluster/{fsid}/subvolume_group/{id}/command/{command}", { params: { fsid, id, command: "remove" }, body: { force: true } as never });
}

export function command(fsid: string, id: string, name: "authorize" | "deauthorize" | "cancel_clone" | "remove", body: object = {}): Action {
  return action("post", "/api/v2/cluster/{fsid}/subvolume/{id}/command/{command}", { params: { fsid, id, command: name }, body: body as never });
}
