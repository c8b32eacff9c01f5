import { type Action, action } from "./action";
import { keys } from "./keys";
import type { Parsed } from "@/components/sheets";
import { remove, update } from "./resources";
import type { FlagRow } from "./types";

export interface Setting {
  who: string;
  name: string;
  value: string;
}

const optionId = (who: string, name: string) => `${who}:${name}`.replaceAll("/", "~");

/** Sets an option for a section, a mask of it or a daemon, whether it was set there or not. */
export function setOption(fsid: string, { who, name, value }: Setting): Action {
  return action("post", "/api/v2/cluster/{fsid}/config_option", {
    params: { fsid, id: optionId(who, name) },
    about: "/api/v2/cluster/{fsid}/config_option/{id}",
    body: { who, name, value },
  });
}

export function removeOption(fsid: string, { who, name }: Omit<Setting, "value">): Action {
  return remove(fsid, "config_option", optionId(who, name));
}

export function switchModule(fsid: string, name: string, enabled: boolean): Action {
  return update(fsid, "mgr_module", name, { enabled });
}

export type Place = Pick<FlagRow, "flag" | "scope" | "target">;

export interface Terms {
  reason?: string;
  /** Seconds until Calamari unsets it, or the time; if absent, it never expires. */
  expires_in?: number;
  expires_at?: string;
}

/** In a form: the end that the flag has already. */
export const SAME_END = "same";

/** The form's values for a flag; `known`: its current settings. */
export function termsOf({ reason, expires_in: end }: Parsed, known?: FlagRow): Terms {
  return {
    ...(reason ? { reason: String(reason) } : {}),
    ...(end === SAME_END ? { expires_at: known?.expires_at ?? undefined } : end ? { expires_in: Number(end) } : {}),
  };
}

/** As it was set. */
export function termsAgain({ reason, expires_at: end }: FlagRow): Terms {
  return { ...(reason ? { reason } : {}), ...(end ? { expires_at: end } : {}) };
}

export function setFlag(fsid: string, place: Place, terms: Terms = {}): Action {
  return action("post", "/api/v2/cluster/{fsid}/flag", {
    params: { fsid, id: flagId(place) },
    about: "/api/v2/cluster/{fsid}/flag/{id}",
    body: {
      flag: place.flag,
      ...(place.scope === "cluster" ? {} : { scope: place.scope, target: place.target }),
      ...terms,
    },
    // Changing only the reason creates no new map, so the stream does not report it.
    refresh: [keys.resource(fsid, "flag")],
  });
}

export function unsetFlag(fsid: string, place: Place & { id: string }): Action {
  return action("delete", "/api/v2/cluster/{fsid}/flag/{id}", {
    params: { fsid, id: place.id },
    refresh: [keys.resource(fsid, "flag")],
  });
}

/** As the API names a flag of a place: `noout`, `noout.host.node1`. */
export function flagId({ flag, scope, target }: Place): string {
  return scope === "cluster" ? flag : `${flag}.${scope}.${target}`;
}
