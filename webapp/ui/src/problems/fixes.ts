/** The API calls that the server offers as the fix of a finding, or as the step of a problem. */

import { type Action, actionAt, type Method } from "@/api/action";
import type { Fix } from "@/api/unclean";
import type { Can, Permission, Scope } from "@/components/useCan";

const SCOPES: Record<string, Scope> = {
  pool: "pool",
  osd: "osd",
  flag: "config",
  raised_ratio: "config",
  config_option: "config",
  crush_node: "crush",
  crush_rule: "crush",
  crush_tunables: "crush",
};

const resourceOf = ({ path }: Fix) => path.split("/")[0]!;

/** The server has the last word on a fix of a plugin, whose scope is not known here. */
export function mayFix(fix: Fix, can: Can): boolean {
  const scope = SCOPES[resourceOf(fix)];
  return scope ? can(scope, permissionOf(fix)) : can("health", "create", "update", "delete");
}

function permissionOf({ method, path }: Fix): Permission {
  if (method === "DELETE") return "delete";
  return method === "POST" && !path.includes("/command/") ? "create" : "update";
}

/** A bulk update becomes one action for each object, because only those have a preview and an ETag. */
export function actionsOf(fsid: string, { method, path, body }: Fix): Action[] {
  const verb = method.toLowerCase() as Method;
  const below = `/api/v2/cluster/{fsid}/${path}`;
  if (!Array.isArray(body)) return [actionAt(verb, below, { params: { fsid }, body: body ?? undefined })];
  return body.map(({ id, ...changes }: { id: string | number }) =>
    actionAt(verb, `${below}/{id}`, { params: { fsid, id }, body: changes }),
  );
}

/** Whether `preview` can tell which data the fix moves. */
export function movesData(fix: Fix): boolean {
  return ["osd", "crush_node"].includes(resourceOf(fix)) && fix.method !== "DELETE";
}
