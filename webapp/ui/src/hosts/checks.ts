import type { TFunction } from "i18next";
import { okToStop } from "@/api/checks";
import { api } from "@/api/client";
import type { ServerRow } from "@/api/types";
import type { Check } from "@/components/sheets";
import { osdsOf } from "./data";

type T = TFunction<"hosts">;

/** What the cluster loses while the daemons of a host are stopped: its OSDs, its monitor, its manager. */
export function maintenanceChecks(fsid: string, row: ServerRow, t: T) {
  const mons = row.services.filter((one) => one.type === "mon" && one.fsid === fsid).map(({ id }) => id);
  return async (signal: AbortSignal): Promise<Check[]> => {
    const osds = osdsOf(row, fsid);
    const [stop, others] = await Promise.all([
      okToStop(fsid, osds)(signal),
      Promise.all([quorumCheck(fsid, mons, t, signal), managerCheck(fsid, row, t, signal)]),
    ]);
    return [...stop, ...others.flat()];
  };
}

/** Whether the monitors keep quorum without these. */
async function quorumCheck(fsid: string, here: readonly string[], t: T, signal: AbortSignal): Promise<Check[]> {
  if (here.length === 0) return [];
  const { data } = await api.GET("/api/v2/cluster/{fsid}/mon", { params: { path: { fsid } }, signal });
  const mons = data as { name: string; in_quorum: boolean }[];
  const left = mons.filter(({ name, in_quorum: inside }) => inside && !here.includes(name)).length;
  const values = { left, total: mons.length, mons: here.map((name) => `mon.${name}`).join(", ") };
  // A majority of all monitors of the map, whether they run or not.
  return left * 2 > mons.length
    ? [{ key: "quorum", tone: "ok", text: t("check.quorum", values) }]
    : [{ key: "quorum", tone: "err", text: t("check.noQuorum", values) }];
}

async function managerCheck(fsid: string, row: ServerRow, t: T, signal: AbortSignal): Promise<Check[]> {
  const here = row.services.filter((one) => one.type === "mgr" && one.fsid === fsid).map(({ id }) => id);
  if (here.length === 0) return [];
  const { data } = await api.GET("/api/v2/cluster/{fsid}/mgr", { params: { path: { fsid } }, signal });
  const mgrs = data as { name: string; active: boolean }[];
  const left = mgrs.filter(({ name }) => !here.includes(name)).length;
  return left > 0
    ? [{ key: "mgr", tone: "ok", text: t("check.mgr", { count: left }) }]
    : [{ key: "mgr", tone: "warn", text: t("check.noMgr") }];
}

/** Whether the OSDs of a host are back, so that nothing moves when the flag is gone. */
export function returnChecks(fsid: string, row: ServerRow, t: T) {
  return upChecks(fsid, osdsOf(row, fsid), t, true);
}

/** Whether these OSDs run; `inside`: those that are out do not count. */
export function upChecks(fsid: string, osds: readonly number[], t: T, inside = false) {
  return async (signal: AbortSignal): Promise<Check[]> => {
    const here = new Set(osds);
    const { data } = await api.GET("/api/v2/cluster/{fsid}/osd", { params: { path: { fsid } }, signal });
    const rows = data as { id: number; up: boolean; in: boolean }[];
    const down = rows.filter((one) => here.has(one.id) && !one.up && (one.in || !inside)).map(({ id }) => `osd.${id}`);
    return down.length === 0
      ? [{ key: "up", tone: "ok", text: t(inside ? "check.allUp" : "check.running") }]
      : [{ key: "up", tone: "warn", text: t("check.someDown", { count: down.length, osds: down.join(", ") }) }];
  };
}
