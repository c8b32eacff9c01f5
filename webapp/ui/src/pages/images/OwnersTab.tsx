import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { Card } from "@/components/Card";
import { Cut } from "@/components/Cut";
import { type Column, DataTable, numberColumn, plainColumn } from "@/components/DataTable";
import { StateMark } from "@/components/StateMark";
import { type Context, imageQueries, type OwnerRow } from "./data";
import classes from "./Images.module.css";
import { Orphans } from "./Orphans";

export function OwnersTab({ context }: { context: Context }) {
  return (
    <div className="calamari-stack">
      <Usage context={context} />
      {context.can("cluster", "read") && <Orphans key={context.fsid} context={context} />}
    </div>
  );
}

function usageColumns({ t, format }: Context): Column<OwnerRow>[] {
  const whole = (value: number) => format.number(Math.ceil(value));
  const used = ({ used_bytes: bytes, unmeasured }: OwnerRow) =>
    unmeasured > 0 ? t("owners.atLeast", { bytes: format.bytes(bytes) }) : format.bytes(bytes);
  return [
    plainColumn("owner", t("column.owner"), (row) => row.label, { cell: (row) => <Cut title={row.label} /> }),
    numberColumn("images", t("owners.images"), (row) => row.images, whole, { optional: true }),
    numberColumn("subvolumes", t("owners.subvolumes"), (row) => row.subvolumes, whole, { optional: true }),
    numberColumn("size", t("column.size"), (row) => row.size, format.bytes, { optional: true }),
    { key: "used", title: t("column.used"), cell: used, sort: (row) => row.used_bytes, end: true },
    numberColumn("ops", t("owners.ops"), (row) => row.ops, whole),
    numberColumn("bytes", t("owners.bytes"), (row) => row.bytes, format.rate, { optional: true }),
  ];
}

function Usage({ context }: { context: Context }) {
  const { t, fsid } = context;
  const query = useQuery(imageQueries.owners(fsid));
  const owners = query.data?.data;
  const rows = useMemo(() => owners?.toSorted((a, b) => b.used_bytes - a.used_bytes) ?? [], [owners]);
  const columns = useMemo(() => usageColumns(context), [context]);
  const unmeasured = rows.reduce((sum, row) => sum + row.unmeasured, 0);
  return (
    <Card
      title={t("owners.title")}
      query={query}
      summary={rows.some(({ ops }) => ops === null) && <StateMark tone="quiet">{t("owners.noLoad")}</StateMark>}
    >
      {() => (
        <>
          <p className={`calamari-quiet ${classes.text}`}>{t("owners.text")}</p>
          {unmeasured > 0 && (
            <p className={classes.text}>
              <StateMark tone="info" wrap>
                {t("owners.unmeasured", { count: unmeasured })}
              </StateMark>
            </p>
          )}
          <DataTable
            caption={t("caption.owners")}
            columns={columns}
            rows={rows}
            rowKey={({ id }) => id}
            empty={t("owners.empty")}
          />
        </>
      )}
    </Card>
  );
}
