import { type Action, action } from "@/api/action";
import type { Parsed } from "@/components/sheets";

export function createPool(fsid: string, input: Parsed): Action {
  return action("post", "/api/v2/cluster/{fsid}/pool", { params: { fsid }, body: input as never });
}

export function editPool(fsid: string, id: number, input: Parsed): Action {
  return action("patch", "/api/v2/cluster/{fsid}/pool/{id}", { params: { fsid, id }, body: input as never });
}

export function deletePool(fsid: string, id: number): Action {
  return action("delete", "/api/v2/cluster/{fsid}/pool/{id}", { params: { fsid, id } });
}

export function forceDeletion(fsid: string, id: number): Action {
  return action("post", "/api/v2/cluster/{fsid}/pool/{id}/command/{command}", { params: { fsid, id, command: "remove" }, body: { force: true } as never });
}

export function takeSnapshot(fsid: string, parent: number, input: Parsed): Action {
  return action("post", "/api/v2/cluster/{fsid}/pool/{parent}/snapshot", {
    params: { fsid, parent },
    body: input as never,
  });
}

export function deleteSnapshot(fsid: string, snapshot: { id: string; pool: number }): Action {
  return action("delete", "/api/v2/cluster/{fsid}/pool/{parent}/snapshot/{id}", {
    params: { fsid, parent: snapshot.pool, id: snapshot.id },
  });
}

export function createProfile(fsid: string, input: Parsed): Action {
  return action("post", "/api/v2/cluster/{fsid}/erasure_profile", { params: { fsid }, body: input as never });
}

export function deleteProfile(fsid: string, name: string): Action {
  return action("delete", "/api/v2/cluster/{fsid}/erasure_profile/{id}", {
    params: { fsid, id: name },
  });
}
