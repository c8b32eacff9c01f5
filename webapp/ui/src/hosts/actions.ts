import { action } from "@/api/action";
import { keys } from "@/api/keys";
import type { FlagRow, KeyRow } from "@/api/types";
import { hostKeys } from "./data";

export function startMaintenance(fsid: string, host: string, reason: string, seconds: number) {
  return action("post", "/api/v2/cluster/{fsid}/host_reservation", {
    params: { fsid },
    body: { host, reason, expires_in: seconds },
    refresh: [keys.resource(fsid, "host_reservation")],
  });
}

export function endMaintenance(fsid: string, flag: Pick<FlagRow, "id" | "target">) {
  return action("delete", "/api/v2/cluster/{fsid}/flag/{id}", {
    params: { fsid, id: flag.id },
    refresh: [hostKeys.flags(fsid)],
  });
}

export function forgetHost(fqdn: string) {
  return action("delete", "/api/v2/server/{id}", { params: { id: fqdn }, refresh: [[...keys.servers()]] });
}

/** Atomic: none is accepted if one of the minion keys has changed in the meantime. */
export function acceptKeys(list: readonly KeyRow[]) {
  return action("patch", "/api/v2/key", {
    body: list.map(({ id, fingerprint }) => ({ id, status: "accepted" as const, fingerprint: fingerprint ?? "" })),
    refresh: [[...keys.agents()]],
  });
}

export function rejectKey({ id, fingerprint }: KeyRow) {
  return action("patch", "/api/v2/key/{id}", {
    params: { id },
    body: { status: "rejected", ...(fingerprint ? { fingerprint } : {}) },
    refresh: [[...keys.agents()]],
  });
}

export function deleteKey({ id }: Pick<KeyRow, "id">) {
  return action("delete", "/api/v2/key/{id}", { params: { id }, refresh: [[...keys.agents()]] });
}
