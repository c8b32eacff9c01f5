import { ActionIcon } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useEffect, useMemo, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { Card } from "@/components/Card";
import { StateMark } from "@/components/StateMark";
import { saveText } from "@/format/saveText";
import { Icon } from "@/icons";
import type { MapTheme } from "@/maps/colors";
import { csvOf } from "./csv";
import { moved } from "./data";
import { Graph } from "./Graph";
import type { Mark } from "./plot";
import { type CatalogueGraph, graphData, graphQueries } from "./queries";
import classes from "./RangeBar.module.css";
import { isLive, previous, resolve, seconds } from "./range";
import type { GraphRange } from "./useGraphRange";
import { useGraphWords } from "./words";

interface Props {
  fsid: string;
  graph: CatalogueGraph;
  /** Id of the pool or OSD, FQDN of the host, name of the daemon; null for graphs without an object. */
  object: string | null;
  /** What the object is called, where a page shows graphs of several. */
  objectName?: string;
  range: GraphRange;
  marks: readonly Mark[];
  theme: MapTheme;
  /** Graphs with the same name share the crosshair. */
  sync: string;
  actions?: ReactNode;
  /** Called if it has no data for lack of an agent. */
  onLacking?: (graph: string, cap: string | null) => void;
}

/** One graph of the metrics' catalogue with its own data. It is read when it comes into sight. */
export function GraphPanel({
  fsid,
  graph,
  object,
  objectName,
  range: state,
  marks,
  theme,
  sync,
  actions,
  onLacking,
}: Props) {
  const { t } = useTranslation("graph");
  const words = useGraphWords();
  const box = useRef<HTMLDivElement>(null);
  const [seen, setSeen] = useState(false);
  const { range, compare, zoom, reset } = state;
  const { now, earlier, length } = useMemo(() => {
    const at = seconds();
    const known = resolve(range, at);
    return { now: at, earlier: previous(range, at), length: known ? known.until - known.from : 0 };
  }, [range]);
  const live = isLive(range);
  const query = useQuery({ ...graphQueries.graph(fsid, graph.id, object, range, live, now), enabled: seen });
  const { needs_agent: needsAgent, needs_cap: needsCap = null } = query.data?.data ?? {};
  useEffect(() => {
    if (needsAgent && live) onLacking?.(graph.id, needsCap);
  }, [needsAgent, needsCap, live, graph.id, onLacking]);
  const old = useQuery({
    ...graphQueries.graph(fsid, graph.id, object, earlier ?? range, live, now),
    enabled: seen && compare && earlier !== null,
  }).data?.data;
  const before = useMemo(
    () => (compare && old ? moved(graphData(old).series, length) : undefined),
    [compare, old, length],
  );

  useEffect(() => {
    const watcher = new IntersectionObserver(
      ([entry]) => {
        if (entry?.isIntersecting) setSeen(true);
      },
      { rootMargin: "200px" },
    );
    watcher.observe(box.current!);
    return () => watcher.disconnect();
  }, []);

  const title = objectName ? t("titleOf", { title: words.title(graph), object: objectName }) : words.title(graph);
  const shown = query.data?.data;
  const late = query.data?.data.state === "late" && query.data.data.message;
  return (
    <div ref={box} className={classes.place}>
      <Card
        title={title}
        // Out of sight nothing is loaded, and nothing is waited for.
        query={{ ...query, isPending: query.isPending && seen }}
        lines={7}
        actions={
          <>
            {shown && shown.series.length > 0 && (
              <ActionIcon
                variant="subtle"
                color="gray"
                aria-label={t("export", { title })}
                title={t("export", { title })}
                onClick={() => saveText(`${graph.id}.csv`, csvOf(graphData(shown)), "text/csv")}
              >
                <Icon name="download" size={16} />
              </ActionIcon>
            )}
            {actions}
          </>
        }
        summary={
          late && (
            <span title={late}>
              <StateMark tone="warn" icon="clock">
                {t("late")}
              </StateMark>
            </span>
          )
        }
      >
        {(body) => (
          <Graph
            title={title}
            data={graphData(body)}
            before={before}
            name={words.legend}
            theme={theme}
            marks={marks}
            sync={sync}
            onZoom={zoom}
            onReset={reset}
          />
        )}
      </Card>
    </div>
  );
}
