import { keys } from "@/api/keys";
import { read, readResource } from "@/api/read";
import type { OsdRow, RequestRow } from "@/api/types";

export const STEPS = ["out", "wait", "stop", "destroy", "create"] as const;
export type Step = (typeof STEPS)[number];

/** Somebody waits for the data to have moved. */
const WAITING = 10_000;
const HOUR = 3_600_000;
/** How long a finished replacement is shown. */
const RECENT = 7 * 24 * HOUR;

export const replaceQueries = {
  safe: (fsid: string, id: number) => ({
    ...read("/api/v2/cluster/{fsid}/osd/{id}/safe_to_destroy", {
      params: { fsid, id },
      key: [...keys.resource(fsid, "osd"), id, "safe_to_destroy"],
    }),
    refetchInterval: WAITING,
  }),
  ended: (fsid: string, id: number) =>
    readResource(fsid, "request", {
      query: {
        object_type: "osd",
        object_id: String(id),
        phase: "complete",
        since: new Date(Math.floor(Date.now() / HOUR) * HOUR - RECENT).toISOString(),
        page_size: 100,
      },
      key: [...keys.requests(fsid), "list", "osd", id],
    }),
};

/** The request that destroyed this OSD for a replacement, unless the new disk is being replaced too. */
export function lastDestroyed(rows: readonly RequestRow[] | undefined, id: number): RequestRow | undefined {
  const own = rows?.filter((row) => row.object_type === "osd" && row.object_id === String(id));
  const last = own?.find((row) => row.command_name === "osd destroy" || row.command_name === "osd out");
  return last?.command_name === "osd destroy" ? last : undefined;
}

/**
 * The current step, derived from the cluster's state so that it survives a reload or steps done in a shell.
 * `safe`: undefined while unknown.
 */
export function stepOf(
  osd: Pick<OsdRow, "in" | "up" | "destroyed">,
  safe: boolean | undefined,
  destroyedBefore: boolean,
): Step | "done" {
  // A new one is there some seconds before it is up.
  if (osd.destroyed || (destroyedBefore && !osd.up)) return "create";
  if (osd.in) return destroyedBefore ? "done" : "out";
  if (!safe) return "wait";
  return osd.up ? "stop" : "destroy";
}

/** The old OSD's device from its metadata; a placeholder if it had several or none. */
export function deviceOf(metadata: unknown): string {
  const devices = (metadata as { devices?: unknown } | undefined)?.devices;
  return typeof devices === "string" && /^\w+$/.test(devices) ? `/dev/${devices}` : "";
}
