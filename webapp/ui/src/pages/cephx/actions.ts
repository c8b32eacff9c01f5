import { type Action, action } from "@/api/action";
import type { Caps } from "./caps";

export type Command = "rotate" | "commit_key" | "discard_key" | "remove";

export function createUser(fsid: string, body: { name: string; caps?: Caps }): Action {
  return action("post", "/api/v2/cluster/{fsid}/cephx_user", { params: { fsid }, body });
}

/** The server refuses it if the caps are no longer `previous`. */
export function changeCaps(fsid: string, id: string, caps: Caps, previous: Caps): Action {
  return action("patch", "/api/v2/cluster/{fsid}/cephx_user/{id}", { params: { fsid, id }, body: { caps, previous_caps: previous } });
}

export function userCommand(fsid: string, id: string, command: Command, body: { force?: boolean; immediately?: boolean } = {}): Action {
  return action("post", "/api/v2/cluster/{fsid}/cephx_user/{id}/command/{command}", { params: { fsid, id, command }, body });
}

export function showKey(fsid: string, user: string): Action {
  return action("post", "/api/v2/cluster/{fsid}/cephx_key", { params: { fsid }, body: { user } });
}
