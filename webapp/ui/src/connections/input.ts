import type { BodyOf } from "@/api/action";
import type { ApiProblem } from "@/api/problem";

/** In the order of the form. */
export const FIELDS = ["mon_host", "key", "ceph_conf", "keyring", "user", "name"] as const;
export type Field = (typeof FIELDS)[number];
export type Given = Pick<BodyOf<"/api/v2/connection", "post">, Field>;

/** A keyring that was pasted into the field for the key, where it has lost its line breaks. */
const KEYRING = /^\[(client\.[^\]\s]+)\]\s*key\s*=\s*([A-Za-z0-9+/]+=*)/;

/** The fields that are neither empty nor as in `present`. */
export function givenIn(form: FormData, present: Given = {}): Given {
  const given: Given = {};
  for (const name of FIELDS) {
    const value = String(form.get(name) ?? "").trim();
    if (value && value !== present[name]) given[name] = value;
  }
  const [, user, key] = KEYRING.exec(given.key ?? "") ?? [];
  return key ? { user, ...given, key } : given;
}

export interface Fault {
  /** Undefined if it concerns no field that is shown. */
  field?: Field;
  message: string;
  /** The `cause` of `cannot_connect`, by which the manual lists the faults. */
  cause?: string;
  fix?: string;
}

/** The server's message ends with the fix, which the form shows separately. */
export function faultOf({ detail, errors }: ApiProblem, shown: (field: Field) => boolean): Fault {
  const field = FIELDS.find((name) => errors[name] && shown(name));
  const [cause, fix] = [errors["cause"]?.[0], errors["fix"]?.[0]];
  const message = field ? errors[field]!.join(" ") : detail;
  return { field, message: fix ? message.replace(`. ${fix}`, "") : message, cause, fix };
}
