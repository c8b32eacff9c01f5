import { useQuery } from "@tanstack/react-query";
import { useDeferredValue } from "react";
import { useTranslation } from "react-i18next";
import { clusterLabel } from "@/api/clusters";
import { labelPairs } from "@/api/labels";
import { queries } from "@/api/queries";
import { PageLink, type Place } from "@/app/links";
import { Card } from "@/components/Card";
import { Meter } from "@/components/Meter";
import { type RowAction, RowMenu } from "@/components/RowMenu";
import { StateMark } from "@/components/StateMark";
import { VERDICT_TONES, VerdictMark } from "@/components/VerdictMark";
import { dateFormat } from "@/format/intl";
import { useFormat } from "@/format/useFormat";
import { fleet, type FleetRow } from "./data";
import classes from "./Fleet.module.css";
import { useClusterActions } from "./sheets";

type Attention = FleetRow["attention"][number];

const TONES = { ...VERDICT_TONES, info: "info" } as const;
/** So many rows fill a screen, and are rendered before the others. */
const FIRST_ROWS = 8;

/** All clusters, the worst first. */
export function FleetTab({ label }: { label: string }) {
  const { t } = useTranslation("clusters");
  const query = useQuery(fleet.clusters(label));
  const clusters = useQuery(queries.clusters()).data?.data ?? [];
  const actions = useClusterActions();
  const showsAll = useDeferredValue(query.data !== undefined, false);
  return (
    <Card title={t("title")} titleHidden query={query} lines={6}>
      {(rows) =>
        rows.length === 0 ? (
          t(label ? "noneWithLabels" : "empty")
        ) : (
          <ol className={classes.list}>
            {(showsAll ? rows : rows.slice(0, FIRST_ROWS)).map((row) => {
              const cluster = clusters.find(({ id }) => id === row.id);
              return (
                <Cluster
                  key={row.id}
                  row={row}
                  name={clusterLabel(row, rows)}
                  actions={cluster && actions?.(cluster)}
                />
              );
            })}
          </ol>
        )
      }
    </Card>
  );
}

function Cluster({ row, name, actions }: { row: FleetRow; name: string; actions: RowAction[] | undefined }) {
  const { t } = useTranslation("clusters");
  return (
    <li className={classes.cluster} data-testid="fleet-cluster" data-fsid={row.id}>
      <div className={classes.head}>
        <h3 title={row.id}>
          <PageLink page="overview" fsid={row.id}>
            {name}
          </PageLink>
        </h3>
        <VerdictMark verdict={row.verdict} brief strong />
        <span className={`${classes.labels} calamari-quiet`}>{labelPairs(row.labels).join(" · ")}</span>
        {actions?.length ? <RowMenu name={name} actions={actions} /> : null}
      </div>
      <ul className={classes.lines}>
        {row.attention.map((item) => {
          const isOld = row.stale && item.topic !== "contact";
          return (
            <li key={`${item.topic} ${item.object} ${item.text}`}>
              <StateMark tone={isOld ? "quiet" : item.topic === "contact" ? "err" : TONES[item.urgency]} wrap>
                <PageLink {...placeOf(row.id, item)} fsid={row.id} className={classes.sentence}>
                  {isOld ? t("last", { state: item.text }) : item.text}
                </PageLink>
              </StateMark>
            </li>
          );
        })}
        {row.attention.length === 0 && <li className="calamari-quiet">{t("nothing")}</li>}
      </ul>
      <Figures row={row} />
    </li>
  );
}

function Figures({ row }: { row: FleetRow }) {
  const { t, i18n } = useTranslation("clusters");
  const format = useFormat();
  const { raw_used_bytes: used, raw_bytes: total, stored_bytes: stored, safe_bytes: safe, host_verdict: host } = row;
  const unknown = <span className="calamari-quiet">{t("health.unknown")}</span>;
  const day =
    row.safe_reached_at && dateFormat(i18n.language, { dateStyle: "medium" }).format(new Date(row.safe_reached_at));
  const ofSafe =
    stored !== null &&
    safe !== null &&
    t(day ? "fact.safeUntil" : "fact.stored", { stored: format.bytes(stored), safe: format.bytes(safe), day });
  return (
    <dl className={classes.figures}>
      <dt>{t("fact.version")}</dt>
      <dd>
        {row.versions.join(", ") || unknown}{" "}
        {row.version_risks.length > 0 && (
          <span title={row.version_risks.join("\n")}>
            <StateMark tone="warn">{t("fact.risks", { count: row.version_risks.length })}</StateMark>
          </span>
        )}
      </dd>
      <dt>{t("fact.used")}</dt>
      <dd>
        {used !== null && total ? (
          <Meter ratio={used / total} label={t("capacity", { used: format.bytes(used), total: format.bytes(total) })} />
        ) : (
          unknown
        )}
      </dd>
      <dt>{t("fact.safe")}</dt>
      <dd title={row.analysed_at ? t("fact.analysed", { time: format.full(row.analysed_at) }) : undefined}>
        {ofSafe && host.state === "unknown" ? t("last", { state: ofSafe }) : ofSafe || unknown}
      </dd>
      <dt>{t("fact.host")}</dt>
      <dd>
        <PageLink page="movement" fsid={row.id} search={{ tab: "failures" }} className={classes.sentence}>
          <VerdictMark verdict={host} brief>
            {host.state !== "unknown" && t(`survives.${host.state}`)}
          </VerdictMark>
        </PageLink>
      </dd>
    </dl>
  );
}

function placeOf(fsid: string, { topic, object }: Attention): Place {
  switch (topic) {
    case "incident":
      return { page: "health", id: `incident/${object}` };
    case "alert":
      return { page: "health", search: { tab: "alerts" } };
    case "finding":
      return { page: "health", search: { tab: "checkup" } };
    case "recovery":
      return { page: "recovery", id: object || undefined };
    case "connection":
      return { page: "connections", id: fsid };
    case "movement":
      return { page: "movement" };
    case "work":
      return { page: "work" };
    case "request":
      return { page: "requests", search: object ? { task: object } : {} };
    default:
      return { page: "health" };
  }
}
