/** The lists over all clusters. Each row leads to the page of its cluster, which has the actions. */

import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { clusterLabel } from "@/api/clusters";
import { keys } from "@/api/keys";
import { queries } from "@/api/queries";
import type { EventRow, RequestRow } from "@/api/types";
import { PageLink, type Place } from "@/app/links";
import { Card } from "@/components/Card";
import { type Column, DataTable } from "@/components/DataTable";
import { LOOK, SEVERITIES, type Severity } from "@/components/eventLook";
import { Hint } from "@/components/Hint";
import { Moment } from "@/components/Moment";
import { StateMark } from "@/components/StateMark";
import { useServerList } from "@/components/useServerList";
import { VerdictMark } from "@/components/VerdictMark";
import { Phase } from "@/requests/phases";
import { ManualLink } from "@/manual/links";
import { fleet } from "./data";

interface Props {
  label: string;
}

const LISTS = { alerts: Alerts, incidents: Incidents, findings: Findings, requests: Requests, events: Events };

export default function ListTab({ list, label }: Props & { list: keyof typeof LISTS }) {
  const { t } = useTranslation("clusters");
  const List = LISTS[list];
  const lost = useQuery(fleet.clusters(label)).data?.data.filter(({ stale }) => stale) ?? [];
  return (
    <div className="calamari-stack">
      {lost.length > 0 && <Hint role="status">{t("lost", { names: lost.map(({ name }) => name).join(", ") })}</Hint>}
      <List label={label} />
    </div>
  );
}

function useColumns() {
  const { t } = useTranslation("clusters");
  const { t: ofEvents } = useTranslation("events");
  const clusters = useQuery(queries.clusters()).data?.data ?? [];
  const names = new Map(clusters.map((cluster) => [cluster.id, clusterLabel(cluster, clusters)]));
  const cluster = (place: Place): Column<{ fsid: string | null }> => ({
    key: "cluster",
    title: t("column.name"),
    cell: ({ fsid }) =>
      fsid && (
        <PageLink {...place} fsid={fsid}>
          {names.get(fsid) ?? fsid.slice(0, 8)}
        </PageLink>
      ),
    sort: ({ fsid }) => names.get(fsid ?? "") ?? "",
  });
  const severity: Column<{ severity: Severity }> = {
    key: "severity",
    title: t("column.severity"),
    cell: (row) => <StateMark {...LOOK[row.severity]}>{ofEvents(`severity.${row.severity}`)}</StateMark>,
    sort: (row) => SEVERITIES.indexOf(row.severity),
  };
  const time = <T,>(of: (row: T) => string | null): Column<T> => ({
    key: "time",
    title: t("column.time"),
    cell: (row) => <Moment time={of(row)} />,
    sort: (row) => of(row) ?? "",
    optional: true,
  });
  return { t, cluster, severity, time };
}

function Alerts({ label }: Props) {
  const { t, cluster, severity, time } = useColumns();
  const query = useQuery(fleet.alerts(label));
  return (
    <Card title={t("tab.alerts")} titleHidden query={query}>
      {(rows) => (
        <DataTable<(typeof rows)[number]>
          main="fleetAlerts"
          caption={t("tab.alerts")}
          rows={rows}
          rowKey={({ id }) => id}
          empty={t("none.alerts")}
          columns={[
            cluster({ page: "health", search: { tab: "alerts" } }),
            severity,
            {
              key: "summary",
              title: t("column.what"),
              cell: ({ summary, muted, verdict }) => (
                <span className="calamari-break">
                  {muted ? t("muted", { summary }) : summary}{" "}
                  {verdict.state === "unknown" && <VerdictMark verdict={verdict} brief />}
                </span>
              ),
              sort: ({ summary }) => summary,
            },
            time(({ since }) => since),
          ]}
        />
      )}
    </Card>
  );
}

function Incidents({ label }: Props) {
  const { t, cluster, time } = useColumns();
  const query = useQuery(fleet.incidents(label));
  return (
    <Card title={t("tab.incidents")} titleHidden query={query}>
      {(rows) => (
        <DataTable<(typeof rows)[number]>
          main="fleetIncidents"
          caption={t("tab.incidents")}
          rows={rows}
          rowKey={({ id }) => id}
          empty={t("none.incidents")}
          columns={[
            cluster({ page: "health", search: { tab: "incidents" } }),
            {
              key: "state",
              title: t("column.state"),
              cell: ({ ended_at: ended }) => (ended ? t("ended") : <StateMark tone="warn">{t("open")}</StateMark>),
            },
            {
              key: "conclusion",
              title: t("column.what"),
              cell: ({ id, fsid, signs, conclusion }) => (
                <div className="calamari-break">
                  <PageLink page="health" fsid={fsid} id={`incident/${id}`}>
                    {conclusion}
                  </PageLink>
                  <div className="calamari-quiet">{signs[0]}</div>
                </div>
              ),
              sort: ({ conclusion }) => conclusion,
            },
            time((row) => row.opened_at),
          ]}
        />
      )}
    </Card>
  );
}

function Findings({ label }: Props) {
  const { t, severity } = useColumns();
  const query = useQuery(fleet.findings(label));
  return (
    <Card title={t("tab.findings")} titleHidden query={query}>
      {(rows) => (
        <DataTable<(typeof rows)[number]>
          main="fleetFindings"
          caption={t("tab.findings")}
          rows={rows}
          rowKey={({ id }) => id}
          empty={t("none.findings")}
          columns={[
            severity,
            {
              key: "title",
              title: t("column.what"),
              cell: ({ title, consequence, clusters, occurrences, manual }) => (
                <details className="calamari-break">
                  <summary>
                    {title}{" "}
                    <span className="calamari-quiet">
                      · {clusters.length > 3 ? t("inClusters", { number: clusters.length }) : clusters.join(", ")}
                    </span>
                  </summary>
                  <p>
                    {consequence} <ManualLink path={manual} />
                  </p>
                  {occurrences.map(({ fsid, cluster, finding, evidence, stale }) => (
                    <p key={`${fsid} ${finding}`}>
                      <PageLink page="health" fsid={fsid} search={{ tab: "checkup" }} className="calamari-inlink">
                        {cluster}
                      </PageLink>{" "}
                      {stale ? t("last", { state: evidence }) : evidence}
                    </p>
                  ))}
                </details>
              ),
              sort: ({ title, clusters }) => `${title} ${clusters.join(" ")}`,
            },
          ]}
        />
      )}
    </Card>
  );
}

function usePages<T>(resource: string, label: string) {
  const query = useMemo(() => ({ label }), [label]);
  return useServerList<T>([...keys.fleet(), resource], `/api/v2/${resource}`, query);
}

function Requests({ label }: Props) {
  const { t, cluster, time } = useColumns();
  const { rows, remote, query } = usePages<RequestRow>("request", label);
  const columns: Column<RequestRow>[] = [
    cluster({ page: "requests" }),
    { key: "phase", title: t("column.state"), cell: (row) => <Phase row={row} /> },
    {
      key: "headline",
      title: t("column.what"),
      cell: ({ id, fsid, headline }) => (
        <PageLink page="requests" fsid={fsid ?? ""} search={{ task: id }} className="calamari-link calamari-break">
          {headline}
        </PageLink>
      ),
    },
    { key: "user", title: t("column.user"), cell: ({ user }) => user, optional: true },
    time((row) => row.requested_at),
  ];
  return (
    <Card title={t("tab.requests")} titleHidden query={query}>
      {() => (
        <DataTable
          caption={t("tab.requests")}
          columns={columns}
          rows={rows}
          remote={remote}
          rowKey={({ id }) => id}
          empty={t("none.requests")}
        />
      )}
    </Card>
  );
}

function Events({ label }: Props) {
  const { t, cluster, severity, time } = useColumns();
  const { rows, remote, query } = usePages<EventRow>("event", label);
  const columns: Column<EventRow>[] = [
    cluster({ page: "events" }),
    severity,
    {
      key: "message",
      title: t("column.what"),
      cell: ({ message }) => <span className="calamari-break">{message}</span>,
    },
    time(({ when }) => when),
  ];
  return (
    <Card title={t("tab.events")} titleHidden query={query}>
      {() => (
        <DataTable
          caption={t("tab.events")}
          columns={columns}
          rows={rows}
          remote={remote}
          rowKey={({ id }) => id}
          empty={t("none.events")}
        />
      )}
    </Card>
  );
}
