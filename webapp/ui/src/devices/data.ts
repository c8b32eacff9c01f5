import type { Action } from "@/api/action";
import { keys } from "@/api/keys";
import { type Data, read, readResource, type Row } from "@/api/read";
import { create } from "@/api/resources";

export type DeviceRow = Row<"/api/v2/cluster/{fsid}/device">;
export type DeviceHealth = Data<"/api/v2/cluster/{fsid}/device/{id}/health">;

/** Disks rarely change, and no map reports it. */
const SLOW = 600_000;
const MODULE = "devicehealth";
const MONITORING = "enable_monitoring";

export const deviceQueries = {
  all: (fsid: string) => readResource(fsid, "device", { every: SLOW }),
  health: (fsid: string, id: string) =>
    read("/api/v2/cluster/{fsid}/device/{id}/health", {
      params: { fsid, id },
      key: [...keys.resource(fsid, "device"), id],
    }),
  /** The module that reads the health of disks; read again whenever a request changes, as one may switch it on. */
  module: (fsid: string) =>
    read("/api/v2/cluster/{fsid}/mgr_module/{id}", {
      params: { fsid, id: MODULE },
      key: [...keys.requests(fsid), "list", "mgr_module", MODULE],
    }),
};

/** Undefined while unknown. */
export function isMonitored(module: Data<"/api/v2/cluster/{fsid}/mgr_module/{id}"> | undefined): boolean | undefined {
  const option = module?.options.find(({ name }) => name === MONITORING);
  return option && option.value === "true";
}

export function switchMonitoring(fsid: string, on: boolean): Action {
  return create(fsid, "config_option", { who: "mgr", name: `mgr/${MODULE}/${MONITORING}`, value: String(on) });
}
