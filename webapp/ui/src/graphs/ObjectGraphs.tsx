import { useQuery } from "@tanstack/react-query";
import { Card } from "@/components/Card";
import { GraphPanel } from "@/graphs/GraphPanel";
import { type CatalogueGraph, graphQueries, useMarks } from "@/graphs/queries";
import { RangeBar } from "@/graphs/RangeBar";
import classes from "@/graphs/RangeBar.module.css";
import { useGraphRange } from "@/graphs/useGraphRange";
import { useMapTheme } from "@/maps/theme";

interface ObjectGraphsProps {
  fsid: string;
  /** The catalogue's word for what it is, and which of these. */
  scope: CatalogueGraph["scope"];
  object: string | null;
  /** Another object, whose graphs are shown too. */
  more?: Pick<ObjectGraphsProps, "scope" | "object">;
  /** Ids of the graphs to show; by default all of the scope. */
  only?: readonly string[];
  title: string;
}

/** All graphs of the catalogue for one OSD, host, … */
export function ObjectGraphs({ fsid, scope, object, more, only, title }: ObjectGraphsProps) {
  const theme = useMapTheme();
  const range = useGraphRange();
  const marks = useMarks(fsid, range.range, range.marks);
  const query = useQuery(graphQueries.catalogue(fsid));
  return (
    <div className="calamari-stack">
      <RangeBar range={range} />
      {query.data ? (
        <div className={classes.wall}>
          {query.data.data.graphs
            .filter(({ id, scope: of }) => (of === scope || of === more?.scope) && (only?.includes(id) ?? true))
            .map((graph) => (
              <GraphPanel
                key={graph.id}
                fsid={fsid}
                graph={graph}
                object={graph.scope === scope ? object : more!.object}
                range={range}
                marks={marks}
                theme={theme}
                sync={scope}
              />
            ))}
        </div>
      ) : (
        <Card title={title} query={query}>
          {() => null}
        </Card>
      )}
    </div>
  );
}
