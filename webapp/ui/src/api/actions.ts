/** Changes that more than one page offers; those of a single page are in its folder. */

import { type Action, action, type Outcome } from "./action";
import { keys } from "./keys";
import { update } from "./resources";
import type { OsdRow } from "./types";

export type OsdVerb = "in" | "out" | "down";

export function osdAction(fsid: string, osd: Pick<OsdRow, "id">, verb: OsdVerb): Action {
  return update(fsid, "osd", osd.id, verb === "down" ? { up: false } : { in: verb === "in" });
}

/** Several as one, sent one after the other; the last is the one to follow. */
export function together(actions: readonly Action[]): Action {
  const [first] = actions;
  return {
    ...first!,
    parts: actions,
    run: async () => {
      let outcome: Outcome = { requestId: null, unchanged: true, data: undefined };
      for (const one of actions) outcome = await one.run();
      return outcome;
    },
  };
}

export function cancelRequest(id: string): Action {
  return action("post", "/api/v2/request/{id}/cancel", { params: { id } });
}

/** Sends the fingerprint, so that a minion key replaced in the meantime is refused. */
export function acceptKey(minion: string, fingerprint: string | null): Action {
  return action("patch", "/api/v2/key/{id}", {
    params: { id: minion },
    body: { status: "accepted", ...(fingerprint ? { fingerprint } : {}) },
    refresh: [keys.agents()],
  });
}
