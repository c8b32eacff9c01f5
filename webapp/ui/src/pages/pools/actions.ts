import { type Action, action, type BodyOf } from "@/api/action";

export function takeSnapshot(
  fsid: string,
  parent: number,
  input: BodyOf<"/api/v2/cluster/{fsid}/pool/{parent}/snapshot", "post">,
): Action {
  return action("post", "/api/v2/cluster/{fsid}/pool/{parent}/snapshot", { params: { fsid, parent }, body: input });
}

export function deleteSnapshot(fsid: string, snapshot: { id: string; pool: number }): Action {
  return action("delete", "/api/v2/cluster/{fsid}/pool/{parent}/snapshot/{id}", {
    params: { fsid, parent: snapshot.pool, id: snapshot.id },
  });
}
