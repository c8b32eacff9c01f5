import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { Card } from "@/components/Card";
import { type Column, DataTable, numberColumn } from "@/components/DataTable";
import { ObjectGraphs } from "@/graphs/ObjectGraphs";
import { ownerColumn } from "@/storage/owners";
import { sharedColumns } from "./cells";
import { type Context, imageQueries, type LoadRow } from "./data";
import { StaleNote } from "./Notes";

const GRAPHS = ["cluster_rbd_ops", "cluster_rbd_bytes"];

export function BusiestTab({ context }: { context: Context }) {
  const { t, fsid, format } = context;
  const query = useQuery(imageQueries.load(fsid));
  const columns = useMemo<Column<LoadRow>[]>(() => {
    const column = (
      key: Exclude<keyof LoadRow, "id" | "pool" | "namespace" | "name" | "owner">,
      write: (value: number) => string,
      optional = true,
    ) => numberColumn<LoadRow>(key, t(`busiest.${key}`), (row) => row[key], write, { optional });
    const whole = (value: number) => format.number(Math.ceil(value));
    const latency = (seconds: number) => t("busiest.ms", { value: format.number(Math.round(seconds * 10_000) / 10) });
    return [
      sharedColumns(context).image,
      ownerColumn(t("column.owner")),
      column("read_ops", whole, false),
      column("write_ops", whole, false),
      column("read_bytes", format.rate),
      column("write_bytes", format.rate),
      column("read_latency", latency),
      column("write_latency", latency),
    ];
  }, [context, t, format]);
  return (
    <div className="calamari-stack">
      <StaleNote reply={query.data} />
      <Card title={t("busiest.title")} query={query}>
        {({ state, images }) => (
          <DataTable
            caption={t("caption.busiest")}
            columns={columns}
            rows={images}
            rowKey={({ id }) => id}
            empty={state !== "busy" && t(`busiest.${state}`)}
          />
        )}
      </Card>
      <ObjectGraphs fsid={fsid} scope="cluster" object={null} only={GRAPHS} title={t("tab.graphs")} />
    </div>
  );
}
