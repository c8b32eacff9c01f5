/** What the fixes of a breakdown need. Each deletes data for good. */

import type { Fix } from "@/api/unclean";
import type { Can, Scope } from "@/components/useCan";

/** By the beginning of the resource's name. */
const SCOPES: [RegExp, Scope][] = [
  [/^rbd_/, "rbd"],
  [/^(subvolume|fs_)/, "cephfs"],
  [/^(bucket|garbage_collection)/, "s3"],
];

/** Returns whether the fix is a setting by which Ceph deletes the data later, such as a lifecycle rule. */
export const isSetting = ({ method }: Fix) => method === "PATCH";

/** Returns whether the role may send the fix. It takes the same permission as on the object's own page. */
export function mayFree(fix: Fix, can: Can): boolean {
  return can(SCOPES.find(([names]) => names.test(fix.path))?.[1] ?? "pool", isSetting(fix) ? "update" : "delete");
}

/** Returns the id of the object that the fix changes, which may be a snapshot of the one that is listed. */
export function targetOf({ path }: Fix): string {
  return decodeURIComponent(
    path
      .replace(/\/command\/\w+$/, "")
      .split("/")
      .slice(1)
      .join("/"),
  );
}

/** Returns the name of the snapshot that the fix deletes, if it deletes one. */
export function snapshotOf(fix: Fix): string | undefined {
  return /^(\w+_snapshot|pool\/\d+\/snapshot)\//.test(fix.path) ? targetOf(fix).split(/[/@]/).at(-1) : undefined;
}

/** The arguments with which a fix destroys more than it does by default. */
const HARSH = { snapshots: true, include_all: true, older_than: 0 } as const;

export function harshArgumentsOf({ body }: Fix): (keyof typeof HARSH)[] {
  const given = new Map(Object.entries(body ?? {}));
  return (Object.keys(HARSH) as (keyof typeof HARSH)[]).filter((name) => given.get(name) === HARSH[name]);
}
