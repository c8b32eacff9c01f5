import { useTranslation } from "react-i18next";
import type { ServerRow } from "@/api/types";
import { type Look, StateMark } from "@/components/StateMark";
import type { DaemonRow, HostRow, ServiceRow } from "./data";

const HOSTS: Record<HostRow["status"], Look> = {
  ok: { tone: "ok", icon: "ok" },
  offline: { tone: "err", icon: "clock" },
  unmanaged: { tone: "warn", icon: "lock" },
  maintenance: { tone: "warn", icon: "clock" },
  new: { tone: "warn", icon: "plus" },
  draining: { tone: "warn", icon: "recovery" },
  leaving: { tone: "warn", icon: "trash" },
};

const SERVICES: Record<ServiceRow["status"], Look> = {
  ok: { tone: "ok", icon: "ok" },
  changing: { tone: "info", icon: "running" },
  waiting: { tone: "warn", icon: "clock" },
  leaving: { tone: "warn", icon: "trash" },
};

const DAEMONS: Record<DaemonRow["state"], Look> = {
  running: { tone: "ok", icon: "ok" },
  starting: { tone: "info", icon: "running" },
  stopped: { tone: "err", icon: "cancel" },
  error: { tone: "err", icon: "error" },
  unknown: { tone: "quiet", icon: "question" },
};

/** Whether a host is managed, and its status if so. */
export function HostMark({ host, server }: { host: HostRow | undefined; server: ServerRow }) {
  const { t } = useTranslation("orchestrator");
  if (host?.request)
    return (
      <StateMark tone="info" icon="running">
        {t("host.changing")}
      </StateMark>
    );
  if (host) return <StateMark {...HOSTS[host.status]}>{t(`host.status.${host.status}`)}</StateMark>;
  return (
    <span className="calamari-quiet">{t(server.agent.manage ? "host.status.notAdded" : "host.status.reports")}</span>
  );
}

export function ServiceMark({ status }: Pick<ServiceRow, "status">) {
  const { t } = useTranslation("orchestrator");
  return <StateMark {...SERVICES[status]}>{t(`service.status.${status}`)}</StateMark>;
}

export function DaemonMark({ state }: Pick<DaemonRow, "state">) {
  const { t } = useTranslation("orchestrator");
  return <StateMark {...DAEMONS[state]}>{t(`daemon.state.${state}`)}</StateMark>;
}
