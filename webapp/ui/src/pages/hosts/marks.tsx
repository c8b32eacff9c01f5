import { useTranslation } from "react-i18next";
import type { FlagRow, KeyRow, ServerRow } from "@/api/types";
import { PageLink } from "@/app/links";
import { type Look, StateMark } from "@/components/StateMark";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import type { Drain, Service } from "@/hosts/data";
import classes from "@/hosts/Hosts.module.css";

type Agent = ServerRow["agent"] | KeyRow["agent"];

const AGENTS: Record<Agent["state"], Look> = {
  ok: { tone: "ok", icon: "ok" },
  error: { tone: "warn", icon: "warning" },
  late: { tone: "err", icon: "clock" },
  unknown: { tone: "quiet", icon: "question" },
  unmanaged: { tone: "quiet", icon: "info" },
  silent: { tone: "err", icon: "clock" },
  not_accepted: { tone: "quiet", icon: "question" },
};

const STATUS: Record<KeyRow["status"], Look> = {
  pre: { tone: "warn", icon: "clock" },
  accepted: { tone: "ok", icon: "ok" },
  rejected: { tone: "quiet", icon: "cancel" },
  denied: { tone: "err", icon: "error" },
};

export function AgentMark({ agent }: { agent: Agent }) {
  const { t } = useTranslation("hosts");
  return (
    <StateMark {...AGENTS[agent.state]}>
      {agent.state === "error" ? t("agent.problems", { count: agent.problems.length }) : t(`agent.${agent.state}`)}
    </StateMark>
  );
}

export function KeyMark({ status }: { status: KeyRow["status"] }) {
  const { t } = useTranslation("hosts");
  return <StateMark {...STATUS[status]}>{t(`status.${status}`)}</StateMark>;
}

/**
 * How long ago the host last reported. For a healthy agent this is the age when fetched, and does not grow:
 * the stream would report if it stopped responding.
 */
export function Contact({ row, fetchedAt }: { row: ServerRow; fetchedAt: number }) {
  const { t } = useTranslation(["hosts", "common"]);
  const format = useFormat();
  const now = useNow();
  const time = row.last_contact;
  if (time === null) return <span className="calamari-quiet">{t("never")}</span>;
  const well = row.agent.state === "ok" || row.agent.state === "error";
  return (
    <span title={format.full(time)}>{t("ago", { ns: "common", age: format.age(time, well ? fetchedAt : now) })}</span>
  );
}

/** Seconds; reports may take as long to come. */
const IN_STEP = 1;

/** How far a host's clock is from this server's, as it was when the host last reported. */
export function HostClock({ ahead }: { ahead: number }) {
  const { t } = useTranslation("hosts");
  const format = useFormat();
  if (Math.abs(ahead) < IN_STEP) return t("clock.inStep");
  return (
    <StateMark tone="warn" icon="clock">
      {t(ahead > 0 ? "clock.ahead" : "clock.behind", { time: format.duration(Math.abs(ahead)) })}
    </StateMark>
  );
}

export function MaintenanceMark({ flag }: { flag: FlagRow }) {
  const { t } = useTranslation("hosts");
  const format = useFormat();
  const now = useNow();
  return (
    <StateMark tone="warn" icon="clock">
      {flag.expires_at ? t("maintenance.until", { time: format.moment(flag.expires_at, now) }) : t("maintenance.on")}
    </StateMark>
  );
}

/** How far it is: what its OSDs still hold. */
export function DrainMark({ drain: { pgs } }: { drain: Drain }) {
  const { t } = useTranslation("hosts");
  if (pgs === 0)
    return (
      <StateMark tone="info" icon="ok">
        {t("drain.done")}
      </StateMark>
    );
  return (
    <StateMark tone="warn" icon="recovery">
      {pgs === null ? t("drain.on") : t("drain.left", { count: pgs })}
    </StateMark>
  );
}

/** Where one goes to read more of a daemon; a page that is not there is plain text. */
export function DaemonLink({ service }: { service: Service }) {
  const { type, id } = service;
  const name = `${type}.${id}`;
  if (type === "osd")
    return (
      <PageLink page="osds" id={id}>
        {name}
      </PageLink>
    );
  if (type === "mon" || type === "mgr")
    return (
      <PageLink page="hosts" search={{ tab: "mons" }}>
        {name}
      </PageLink>
    );
  return name;
}

/** `1 mon, 2 osd`, and by name those that do not run. */
export function Daemons({ services }: { services: readonly Service[] }) {
  const { t } = useTranslation("hosts");
  const counts = new Map<string, number>();
  for (const { type } of services) counts.set(type, (counts.get(type) ?? 0) + 1);
  const stopped = services.filter(({ running }) => !running);
  return (
    <span className={classes.daemons}>
      <span>
        {[...counts]
          .toSorted()
          .map(([type, count]) => `${count} ${type}`)
          .join(", ")}
      </span>
      {stopped.length > 0 && (
        <StateMark tone="err">
          {stopped.length === 1
            ? t("daemon.oneDown", { daemon: `${stopped[0]!.type}.${stopped[0]!.id}` })
            : t("daemon.down", { count: stopped.length })}
        </StateMark>
      )}
    </span>
  );
}
