import { Group } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { PageLink, useFsid } from "@/app/links";
import { CardButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable } from "@/components/DataTable";
import { Facts } from "@/components/Facts";
import { Missing } from "@/components/Missing";
import { StateMark } from "@/components/StateMark";
import { VerdictMark } from "@/components/VerdictMark";
import { ObjectLink } from "@/components/ObjectLink";
import { useCanWrite } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import { formatValue } from "@/graphs/units";
import { type AlertRow, alertsQuery, evaluationsQuery, mutesQuery, QUOTA_SCOPES, subjectOf } from "@/health/alerts";
import classes from "@/health/Health.module.css";
import { Muted } from "./MutedCard";
import { muteAction, muted, unmute } from "./muteSheets";
import { RulesCard } from "./RulesCard";

/** Seconds after which a value is stale: several evaluations have found no data. */
const OLD = 180;
/** Firing alerts, mutes and alert rules. */
export function AlertsTab() {
  const { t } = useTranslation("health");
  return (
    <div className="calamari-stack">
      <Group gap="0.25rem 1.5rem" fz="sm">
        <PageLink page="admin" search={{ tab: "notifications" }}>
          {t("alerts.targets")}
        </PageLink>
        <PageLink page="clusters" search={{ tab: "problems" }}>
          {t("alerts.silences")}
        </PageLink>
      </Group>
      <FiringCard />
      <UnevaluatedCard />
      <MutedAlertsCard />
      <RulesCard />
    </div>
  );
}

function FiringCard() {
  const { t, i18n } = useTranslation("health");
  const format = useFormat();
  const now = useNow();
  const canWrite = useCanWrite("health");
  const query = useQuery(alertsQuery(useFsid()));
  const columns: Column<AlertRow>[] = [
    {
      key: "object",
      title: t("alerts.object"),
      cell: (row) => (
        <ObjectLink kind={row.scope} id={row.object}>
          <span className="calamari-break">{subjectOf(row)}</span>
        </ObjectLink>
      ),
      sort: subjectOf,
    },
    {
      key: "rule",
      title: t("alerts.rule"),
      cell: ({ severity, name, muted: quiet }) => (
        <StateMark
          tone={quiet ? "quiet" : severity === "WARNING" || severity === "INFO" ? "warn" : "err"}
          icon={severity === "INFO" ? "info" : "warning"}
          wrap
        >
          {quiet ? t("alerts.mutedRule", { name }) : name}
        </StateMark>
      ),
      sort: (row) => row.name,
    },
    {
      key: "value",
      title: t("alerts.value"),
      cell: ({ value, unit, age, scope, verdict, summary }) => {
        if (scope === "finding") return verdict.state === "unknown" && <VerdictMark verdict={verdict} brief />;
        if (scope === "recovery_plan" && verdict.state !== "unknown")
          return <span className="calamari-break">{summary}</span>;
        const formatted = formatValue(value, unit, i18n.language);
        if (verdict.state === "unknown") {
          return (
            <>
              <VerdictMark verdict={verdict} brief /> {t("alerts.old", { value: formatted, age: format.duration(age) })}
            </>
          );
        }
        if (age < OLD) return formatted;
        return t(QUOTA_SCOPES.some((it) => it === scope) ? "alerts.sampled" : "alerts.old", {
          value: formatted,
          age: format.duration(age),
        });
      },
    },
    {
      key: "since",
      title: t("alerts.since"),
      cell: ({ since }) => t("alerts.for", { age: format.age(since, now) }),
      sort: (row) => row.since,
    },
  ];
  return (
    <Card title={t("alerts.firing")} query={query}>
      {(rows) => (
        <DataTable
          caption={t("alerts.caption")}
          columns={columns}
          rows={rows}
          rowKey={(row) => row.id}
          rowName={subjectOf}
          empty={t("alerts.noneKnown")}
          actions={canWrite ? (row) => [muteAction(row.id, muted(row, t), row.mute, t)] : undefined}
        />
      )}
    </Card>
  );
}

/** That no alert fires says nothing about the objects of these rules. */
function UnevaluatedCard() {
  const { t } = useTranslation("health");
  const query = useQuery(evaluationsQuery(useFsid()));
  const unknown = query.data?.data.filter(({ verdict }) => verdict.state === "unknown") ?? [];
  if (unknown.length === 0) return <Missing parts={[{ what: t("alerts.unevaluated"), query }]} />;
  return (
    <Card title={t("alerts.unevaluated")}>
      <Facts facts={unknown.map(({ name, verdict }) => ({ label: name, value: <VerdictMark verdict={verdict} /> }))} />
    </Card>
  );
}

/** Also what does not fire now. */
function MutedAlertsCard() {
  const { t } = useTranslation("health");
  const fsid = useFsid();
  const canWrite = useCanWrite("health");
  const query = useQuery(mutesQuery());
  const mutes = query.data?.data.filter((mute) => mute.fsid === null || mute.fsid === fsid) ?? [];
  if (mutes.length === 0) return <Missing parts={[{ what: t("muted.title"), query }]} />;
  return (
    <Card title={t("muted.title")}>
      <ul className={classes.list} aria-label={t("muted.title")}>
        {mutes.map((mute) => {
          const code = muted(mute, t);
          return (
            <li key={mute.id} className={classes.check}>
              <div className={classes.head}>
                <StateMark tone="quiet" icon="clock" wrap>
                  {code}
                </StateMark>
                {canWrite && (
                  <span className={classes.end}>
                    <CardButton aria-label={t("unmute.code", { code })} run={(from) => unmute(mute, t, from)}>
                      {t("unmute.short")}
                    </CardButton>
                  </span>
                )}
              </div>
              <div className={classes.body}>
                <Muted check={{ mute }} />
              </div>
            </li>
          );
        })}
      </ul>
    </Card>
  );
}
