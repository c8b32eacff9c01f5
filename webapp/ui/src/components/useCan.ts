import { useQuery } from "@tanstack/react-query";
import { useCallback } from "react";
import { keys } from "@/api/keys";
import { queries } from "@/api/queries";
import { read } from "@/api/read";

/** As in the server's `grants.py`. */
export type Scope =
  | "cluster"
  | "health"
  | "log"
  | "metrics"
  | "task"
  | "host"
  | "key"
  | "osd"
  | "pool"
  | "pg"
  | "rbd"
  | "cephfs"
  | "nfs"
  | "s3"
  | "s3_key"
  | "crush"
  | "cephx"
  | "reservation"
  | "cephx_key"
  | "config"
  | "map"
  | "orchestrator"
  | "command";
export type Permission = "read" | "create" | "update" | "delete";
export type Can = (scope: Scope, ...permissions: Permission[]) => boolean;

const BUILT_IN = ["none", "readonly", "read/write", "superuser"];
/** The role `readonly` reads every other scope. */
const SECRET_SCOPES: readonly Scope[] = ["s3_key", "cephx_key"];

/** Whether the signed-in user has only some clusters. */
export function useIsLimited(): boolean {
  return Boolean(useQuery(queries.me()).data?.data.clusters);
}

/** Whether the signed-in user manages users, roles and connections. */
export function useIsSuperuser(): boolean {
  const me = useQuery(queries.me()).data?.data;
  return me?.role === "superuser" && !me.clusters;
}

/** These changes concern all clusters. */
function needsAllClusters(scope: Scope, right: Permission): boolean {
  return (scope === "key" && right !== "read") || (scope === "cluster" && right === "create");
}

function builtInRoleAllows(role: string, scope: Scope, right: Permission): boolean {
  if (role === "readonly") return right === "read" && !SECRET_SCOPES.includes(scope);
  return role === "read/write" || role === "superuser";
}

/** Undefined for a built-in role, and until they are known. */
export function useCustomGrants() {
  const role = useQuery(queries.me()).data?.data.role ?? "none";
  return useQuery({
    ...read("/api/v2/role/{id}", { params: { id: role }, key: keys.role(role) }),
    enabled: !BUILT_IN.includes(role),
  }).data?.data.grants;
}

/** Whether the signed-in user has one of these permissions; false until that is known. */
export function useCan(): Can {
  const role = useQuery(queries.me()).data?.data.role ?? "none";
  const grants = useCustomGrants();
  const limited = useIsLimited();
  return useCallback(
    (scope, ...permissions) =>
      permissions.some(
        (right) =>
          !(limited && needsAllClusters(scope, right)) &&
          (builtInRoleAllows(role, scope, right) || grants?.[scope]?.includes(right)),
      ),
    [role, grants, limited],
  );
}

/** Whether the signed-in user may change something in this scope: in this way, if one is given. */
export function useCanWrite(scope: Scope, right?: Permission): boolean {
  const can = useCan();
  return right ? can(scope, right) : can(scope, "create", "update", "delete");
}
