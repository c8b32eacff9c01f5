import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { useIsConnected, useLostManager } from "@/api/clusters";
import { useLive } from "@/api/live";
import { metrics } from "@/api/metrics";
import { type Status, statusQuery } from "@/api/status";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { StateMark } from "@/components/StateMark";
import { columnsOf, type GraphData } from "@/graphs/data";
import { useGraphWords } from "@/graphs/words";
import { MiniGraph } from "./MiniGraph";
import classes from "./Overview.module.css";

const SPAN = { from: "-1h", until: "now", points: 120 };
const MINUTE = 60_000;

/** What the cluster counts now, which the graph has a minute later; it names nothing that is zero. */
const NOW: Record<Props["graph"], Record<string, keyof Status["pgmap"]>> = {
  cluster_client_ops: { read: "read_op_per_sec", write: "write_op_per_sec" },
  cluster_client_bytes: { read: "read_bytes_sec", write: "write_bytes_sec" },
  cluster_recovery_bytes: { recovered: "recovering_bytes_per_sec" },
};

interface Props {
  fsid: string;
  graph: "cluster_client_ops" | "cluster_client_bytes" | "cluster_recovery_bytes";
}

/** The last hour of one quantity; in words when there is none of it. */
export function IoCard({ fsid, graph }: Props) {
  const { t } = useTranslation(["overview", "graph"]);
  const words = useGraphWords();
  const query = useQuery(metrics.graph(fsid, graph, null, SPAN, MINUTE));
  const status = useQuery(statusQuery(fsid)).data?.data as unknown as Status | undefined;
  const lostManager = useLostManager(fsid);
  const connected = useIsConnected(fsid);
  const isLost = useLive().contacts[fsid]?.stale;
  const now = (legend: string) =>
    isLost || lostManager ? null : status && Number(status.pgmap[NOW[graph][legend]!] ?? 0);
  const data = query.data?.data as GraphData | undefined;
  const columns = useMemo(() => data && columnsOf(data.series, data.kind === "stacked"), [data]);
  const title = words.title({ id: graph, title: graph });
  return (
    <Card
      title={title}
      query={query}
      lines={4}
      summary={
        data?.state === "late" &&
        !isLost && (
          <span title={data.message}>
            <StateMark tone="warn" icon="clock">
              {t("late", { ns: "graph" })}
            </StateMark>
          </span>
        )
      }
      actions={
        <PageLink page="graphs" search={{ from: SPAN.from }}>
          {t("io.all")}
        </PageLink>
      }
    >
      {() =>
        data && columns && columns.values.some((column) => column.some((value) => typeof value === "number")) ? (
          <MiniGraph
            title={title}
            unit={data.unit}
            from={data.from}
            until={data.until}
            times={columns.times}
            series={data.series.map(({ legend }, at) => ({
              name: words.legend(legend),
              now: now(legend),
              values: columns.values[at]!,
              drawn: columns.drawn[at]!,
            }))}
          />
        ) : (
          <p className={classes.nothing}>
            {data?.state === "no_data" ? t(connected ? "io.noPointsYet" : "io.noPoints") : t("io.idle")}
          </p>
        )
      }
    </Card>
  );
}
