/** The server's admission check: it alone decides whether a stop has risks. */

import type { TFunction } from "i18next";
import { okToStop } from "@/api/checks";
import { api } from "@/api/client";
import type { Risk } from "@/api/types";
import type { Check } from "@/components/sheets";
import type { DaemonRow } from "./data";

type T = TFunction<"orchestrator">;
type Verdict = { ok_to_stop: boolean; reason: string; risks?: Risk[] };

export function daemonAdmission(
  fsid: string,
  { id, type, daemon_id: osd }: Pick<DaemonRow, "id" | "type" | "daemon_id">,
  t: T,
) {
  return async (signal: AbortSignal) => {
    const { data } = await api.GET("/api/v2/cluster/{fsid}/daemon/{id}/ok_to_stop", {
      params: { path: { fsid, id } },
      signal,
    });
    return checksOf(data!, fsid, type === "osd" ? [Number(osd)] : [], t, signal);
  };
}

export function hostAdmission(fsid: string, id: string, osds: number[], t: T) {
  return async (signal: AbortSignal) => {
    const { data } = await api.GET("/api/v2/host/{id}/ok_to_stop", { params: { path: { id } }, signal });
    return checksOf(data!, fsid, osds, t, signal);
  };
}

/** With Ceph's count of the PGs that would be degraded. */
async function checksOf(verdict: Verdict, fsid: string, osds: number[], t: T, signal: AbortSignal): Promise<Check[]> {
  if (!verdict.ok_to_stop) return [{ key: "admission", tone: "err", text: t("daemon.refused"), risks: verdict.risks }];
  const ceph = osds.length > 0 ? await okToStop(fsid, osds)(signal).catch(() => []) : [];
  return [{ key: "admission", tone: "ok", text: t("daemon.admitted") }, ...ceph.filter(({ tone }) => tone === "warn")];
}
