import { keys } from "@/api/keys";
import { read, type Row } from "@/api/read";
import type { Place } from "@/app/links";

export type Work = Row<"/api/v2/work">;
export type WorkPause = Row<"/api/v2/work_pause">;

/** The object of the work that restores a raised full ratio. */
export const FULL_RATIO = "full_ratio";

/** The stream does not announce every change of a status. */
const POLL_INTERVAL_MS = 4000;

export const workQuery = () => read("/api/v2/work", { key: [...keys.work(), "list"], every: POLL_INTERVAL_MS });

export const pausesQuery = () =>
  read("/api/v2/work_pause", { key: [...keys.work(), "pauses"], every: POLL_INTERVAL_MS });

/** Returns the page on which this work is handled. */
export function placeOf({ kind, object }: Work): Place {
  switch (kind) {
    case "host_reservation":
    case "host_maintenance":
      return { page: "hosts" };
    case "rolling_reboot":
      return { page: "hosts", search: { tab: "reboots" } };
    case "upgrade":
    case "rolling_restart":
    case "deployment":
      return { page: "hosts", search: { tab: "services" } };
    case "osd_removal":
      return { page: "osds", id: object };
    case "declared_storage":
      return { page: "declared", id: object };
    case "movement":
      return { page: "movement" };
    case "recovery":
      return { page: "recovery", search: { operation: object } };
    case "setting":
      return object === FULL_RATIO ? { page: "overview" } : { page: "configuration", search: { tab: "flags" } };
    case "request":
      return { page: "requests", search: { task: object } };
  }
}
