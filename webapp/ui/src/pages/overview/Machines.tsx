import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import type { MonRow, ServerRow } from "@/api/types";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { ObjectLink } from "@/components/ObjectLink";
import { StateMark, type Tone } from "@/components/StateMark";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import type { IconName } from "@/icons";
import classes from "./Overview.module.css";
import { Problems } from "./Problems";

/** Maximum number of hosts to list; those with problems come first. */
const SHOWN = 12;

/** Hosts with their agents, and the monitors. */
export default function Machines({ fsid }: { fsid: string }) {
  const { t } = useTranslation("overview");
  const servers = useQuery(queries.servers(fsid));
  const mons = useQuery(queries.mons(fsid));
  return (
    <div className={classes.cells}>
      <div className={classes.cell} data-wide="7">
        <Card
          title={t("hosts.title")}
          query={servers}
          lines={5}
          actions={<PageLink page="hosts">{t("hosts.all")}</PageLink>}
        >
          {(rows) => <Hosts rows={rows} />}
        </Card>
      </div>
      <div className={classes.cell} data-wide="5">
        <Card title={t("mons.title")} query={mons} lines={5}>
          {(rows) =>
            rows.length === 0 ? (
              <Text className="calamari-quiet">{t("mons.empty")}</Text>
            ) : (
              <ul className={classes.list}>
                {rows
                  .toSorted((a, b) => a.rank - b.rank)
                  .map((mon) => (
                    <Mon key={mon.name} mon={mon} />
                  ))}
              </ul>
            )
          }
        </Card>
      </div>
    </div>
  );
}

const AGENTS: Record<ServerRow["agent"]["state"], { tone: Tone; icon: IconName; rank: number }> = {
  late: { tone: "err", icon: "clock", rank: 0 },
  error: { tone: "warn", icon: "warning", rank: 1 },
  unknown: { tone: "quiet", icon: "question", rank: 2 },
  unmanaged: { tone: "quiet", icon: "info", rank: 2 },
  ok: { tone: "ok", icon: "ok", rank: 3 },
};

function stopped(server: ServerRow): number {
  return server.services.filter(({ running }) => !running).length;
}

function Hosts({ rows }: { rows: ServerRow[] }) {
  const { t } = useTranslation("overview");
  if (rows.length === 0) return <Text className="calamari-quiet">{t("hosts.empty")}</Text>;
  const rank = (server: ServerRow) => (stopped(server) ? -1 : AGENTS[server.agent.state].rank);
  const ordered = rows.toSorted(
    (a, b) => rank(a) - rank(b) || a.fqdn.localeCompare(b.fqdn, undefined, { numeric: true }),
  );
  return (
    <>
      <ul className={classes.list}>
        {ordered.slice(0, SHOWN).map((server) => (
          <Host key={server.fqdn} server={server} />
        ))}
      </ul>
      {rows.length > SHOWN && <p className={classes.said}>{t("hosts.more", { count: rows.length - SHOWN })}</p>}
    </>
  );
}

function Host({ server }: { server: ServerRow }) {
  const { t } = useTranslation("overview");
  const format = useFormat();
  const now = useNow();
  const { agent, services, fqdn, hostname, last_contact: contact } = server;
  const counts = new Map<string, number>();
  for (const { type } of services) counts.set(type, (counts.get(type) ?? 0) + 1);
  const down = stopped(server);
  const { tone, icon } = AGENTS[agent.state];
  return (
    <li className={classes.host} data-testid="host">
      <div className={classes.row}>
        <PageLink page="hosts" id={fqdn}>
          <span title={fqdn}>{hostname}</span>
        </PageLink>
        <span className={classes.daemons}>
          {[...counts]
            .toSorted()
            .map(([type, count]) => `${count} ${type}`)
            .join(", ")}
        </span>
        {down > 0 && <StateMark tone="err">{t("hosts.down", { count: down })}</StateMark>}
        <span className={classes.agent}>
          {server.managed && (
            <span className={classes.time}>
              {contact === null ? t("hosts.never") : t("hosts.heard", { age: format.age(contact, now) })}
            </span>
          )}
          <StateMark tone={tone} icon={icon}>
            {agent.state === "error"
              ? t("hosts.agentProblems", { count: agent.problems.length })
              : t(`hosts.agent.${agent.state}`)}
          </StateMark>
        </span>
      </div>
      {agent.problems.length > 0 && <Problems problems={agent.problems} />}
    </li>
  );
}

function Mon({ mon }: { mon: MonRow }) {
  const { t } = useTranslation("overview");
  const word = mon.leader ? "mons.leader" : mon.in_quorum ? "mons.inQuorum" : "mons.notInQuorum";
  return (
    <li className={classes.host}>
      <div className={classes.row}>
        <Text span size="sm" fw={500}>{`mon.${mon.name}`}</Text>
        <ObjectLink kind="host" id={mon.server} />
        <span className={classes.daemons}>{mon.addr}</span>
        <span className={classes.agent}>
          <StateMark tone={mon.in_quorum ? "ok" : "err"}>{t(word)}</StateMark>
        </span>
      </div>
    </li>
  );
}
