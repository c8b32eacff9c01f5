import i18next, { type TFunction } from "i18next";
import { okToStop } from "@/api/checks";
import { api } from "@/api/client";
import type { RowAction } from "@/components/RowMenu";
import { type Check, openSheet } from "@/components/sheets";
import type { IconName } from "@/icons";
import { quorumCheck } from "@/pages/hosts/checks";
import { daemonCommand, type DaemonVerb } from "./actions";
import type { DaemonRow } from "./data";

const VERBS: readonly DaemonVerb[] = ["start", "restart", "stop", "reconfigure", "redeploy"];
const ICONS: Partial<Record<DaemonVerb, IconName>> = { start: "play", restart: "recovery", stop: "cancel" };
/** These interrupt the daemon: the server requires force where that is unsafe. */
const INTERRUPTING: readonly DaemonVerb[] = ["restart", "stop", "redeploy"];

/** The actions that are currently valid for a daemon. */
export function daemonActions(fsid: string, daemon: DaemonRow, t: TFunction<"orchestrator">): RowAction[] {
  return VERBS.filter((verb) => daemon.commands.includes(verb)).map((verb) => ({
    key: verb,
    label: t(`daemon.${verb}.action`),
    icon: ICONS[verb],
    danger: verb === "stop",
    run: (returnTo) => {
      const values = { daemon: daemon.id, host: daemon.host };
      const interrupts = INTERRUPTING.includes(verb);
      openSheet({
        actions: [daemonCommand(fsid, daemon, verb)],
        forced: interrupts ? [daemonCommand(fsid, daemon, verb, { force: true })] : undefined,
        title: t(`daemon.${verb}.title`, values),
        text: t(verb === "stop" && daemon.type === "osd" ? "daemon.stop.osdText" : `daemon.${verb}.text`, values),
        button: t(`daemon.${verb}.action`),
        headline: t(`daemon.${verb}.headline`, values),
        danger: verb === "stop",
        checks: interrupts ? stopChecks(fsid, daemon) : undefined,
        typed: interrupts ? daemon.id : undefined,
        undo: verb === "stop" ? { headline: t("daemon.start.headline", values), action: daemonCommand(fsid, daemon, "start") } : undefined,
        returnTo,
      });
    },
  }));
}

/** Safety checks for stopping a daemon. */
function stopChecks(fsid: string, { type, daemon_id: id, service }: DaemonRow) {
  if (type === "osd") return okToStop(fsid, [Number(id)]);
  return async (signal: AbortSignal): Promise<Check[]> => {
    await i18next.loadNamespaces(["hosts", "orchestrator"]);
    if (type === "mon") return quorumCheck(fsid, [id], i18next.getFixedT(null, "hosts"), signal);
    const t = i18next.getFixedT(null, "orchestrator");
    const { data } = await api.GET("/api/v2/cluster/{fsid}/daemon", { params: { path: { fsid } }, signal });
    const rows = data as DaemonRow[];
    const others = rows.filter((one) => one.type === type && one.service === service && one.daemon_id !== id && one.state === "running");
    return others.length > 0
      ? [{ key: "others", tone: "ok", text: t("daemon.others", { service: service ?? type, count: others.length }) }]
      : [{ key: "others", tone: "warn", text: t("daemon.alone", { service: service ?? type }) }];
  };
}
