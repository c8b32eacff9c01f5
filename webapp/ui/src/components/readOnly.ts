import { useCluster } from "@/api/clusters";
import { useFsid } from "@/app/links";
import { readForm } from "./forms";
import type { Opened } from "./sheets";

/** These calls below a cluster only read, concern Calamari's own data, or pass on a typed command. */
const ALLOWED =
  /^(cli|async_command|request|finding|incident|measurement|preview|movement_plan|service_plan|cephx_key|s3_key)$/;
/** These have no fsid in their path, and are offered only on the pages of their cluster. */
const OF_SHOWN = /^\/api\/v2\/(host|orchestrator)(\/|$)/;

/** The fsid of the cluster that a call to this path would change. */
export function changedCluster(path: string, shown: string): string | undefined {
  const [, fsid, resource = ""] = /^\/api\/v2\/cluster\/([^/]+)\/([^/]+)/.exec(path) ?? [];
  if (fsid) return ALLOWED.test(resource) ? undefined : fsid;
  return OF_SHOWN.test(path) ? shown : undefined;
}

/** The path of a dialog's first call. A form has one before it is filled in, so nobody fills it in for nothing. */
export function pathOf(open: Opened["open"]): string | undefined {
  try {
    if (open.kind === "bulk") return open.items[0]?.action("").path;
    if (open.kind !== "form") return open.actions[0]?.path;
    const blank = Object.fromEntries(open.fields.filter(({ required }) => required).map(({ name }) => [name, ""]));
    return open.action({ ...blank, ...readForm(open.fields, open.initial).parsed }, open.initial).path;
  } catch {
    // The action needs values. The server refuses the change in any case.
    return undefined;
  }
}

/**
 * The fsid of the read-only cluster that a dialog would change. Every change is sent by a dialog, so this is the one
 * place that disables them. The dialog still opens, because its checks and previews only read.
 */
export function useReadOnlyCluster(open: Opened["open"]): string | undefined {
  const cluster = useCluster(changedCluster(pathOf(open) ?? "", useFsid()) ?? "");
  return cluster?.read_only ? cluster.id : undefined;
}
