import { type Action, action } from "@/api/action";

export function create(fsid: string, resource: "filesystem" | "fs_schedule", body: object): Action {
  return action("post", `/api/v2/cluster/{fsid}/${resource}`, { params: { fsid }, body: body as never });
}

export function update(fsid: string, resource: "filesystem" | "fs_directory" | "fs_schedule", id: string, body: object): Action {
  return action("patch", `/api/v2/cluster/{fsid}/${resource}/{id}`, { params: { fsid, id }, body: body as never });
}

export function removeFilesystem(fsid: string, id: string, body: { confirm?: string; keep_pools?: boolean }): Action {
  return action("post", "/api/v2/cluster/{fsid}/filesystem/{id}/command/{command}", { params: { fsid, id, command: "remove" }, body });
}

export function removeSchedule(fsid: string, id: string): Action {
  return action("delete", "/api/v2/cluster/{fsid}/fs_schedule/{id}", { params: { fsid, id } });
}

export function evict(fsid: string, id: string): Action {
  return action("post", "/api/v2/cluster/{fsid}/fs_client/{id}/command/{command}", { params: { fsid, id, command: "evict" } });
}
