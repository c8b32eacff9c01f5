import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { metrics } from "@/api/metrics";
import { queries } from "@/api/queries";
import type { Row } from "@/api/read";
import type { Page } from "@/api/types";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { StateMark } from "@/components/StateMark";
import { useFormat } from "@/format/useFormat";
import { formatValue } from "@/graphs/units";
import { overview } from "./data";
import classes from "./Overview.module.css";

interface Props {
  fsid: string;
  list: "slowest_osds" | "slowest_commits" | "busiest_pools";
  page: "osds" | "pools";
}

/** The five that stand out most. */
export function TopCard({ fsid, list, page }: Props): ReactNode {
  const { t, i18n } = useTranslation(["overview", "graph"]);
  const query = useQuery(metrics.top(fsid, list));
  // Without agents, only the latency that the manager reports is known.
  if (list === "slowest_osds" && query.data?.data.needs_agent)
    return <TopCard fsid={fsid} list="slowest_commits" page={page} />;
  const late = query.data?.data.state === "late";
  return (
    <Card
      title={t(`top.${list}.title`)}
      query={query}
      lines={5}
      summary={
        late && (
          <StateMark tone="warn" icon="clock">
            {t("late", { ns: "graph" })}
          </StateMark>
        )
      }
    >
      {({ results, unit }) => {
        const rows = results.filter(({ value }) => value > 0);
        if (rows.length === 0) return <p className={classes.nothing}>{t(`top.${list}.none`)}</p>;
        return (
          <Top
            rows={rows}
            page={page}
            most={rows[0]!.value}
            print={(value) => formatValue(value, unit, i18n.language)}
          />
        );
      }}
    </Card>
  );
}

/** The five that have least room left. */
export function FullestCard({ fsid }: { fsid: string }) {
  const { t } = useTranslation("overview");
  const format = useFormat();
  const query = useQuery(overview.fullest(fsid));
  const osds = useQuery(queries.osds(fsid)).data?.data;
  return (
    <Card title={t("top.fullest_osds.title")} query={query} lines={5}>
      {(page) => {
        const { results } = page as unknown as Page<Row<"/api/v2/cluster/{fsid}/osd_df">>;
        if (results.length === 0) return <p className={classes.nothing}>{t("top.fullest_osds.none")}</p>;
        const rows = results.map(({ id, name, utilization }) => ({
          id: String(id),
          name,
          server: osds?.find((osd) => osd.id === id)?.server,
          value: utilization / 100,
          tone: utilization < 75 ? undefined : utilization < 85 ? ("warn" as const) : ("err" as const),
        }));
        return <Top rows={rows} page="osds" most={1} print={format.percent} />;
      }}
    </Card>
  );
}

interface TopRow {
  id: string;
  name: string;
  server?: string | null;
  value: number;
  tone?: "warn" | "err";
}

function Top({
  rows,
  page,
  most,
  print,
}: {
  rows: TopRow[];
  page: Props["page"];
  most: number;
  print: (value: number) => string;
}) {
  return (
    <ol className={classes.top}>
      {rows.map(({ id, name, server, value, tone }) => (
        <li key={id}>
          <PageLink page={page} id={id}>
            {name}
          </PageLink>
          <span className={classes.where} title={server ?? undefined}>
            {server?.split(".")[0]}
          </span>
          <span className={classes.measure}>{print(value)}</span>
          <span className={classes.bar} aria-hidden="true" data-tone={tone}>
            <span style={{ width: `${Math.max(1, Math.min(100, (value / most) * 100))}%` }} />
          </span>
        </li>
      ))}
    </ol>
  );
}
