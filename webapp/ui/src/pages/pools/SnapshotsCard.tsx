import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import type { PoolRow } from "@/api/types";
import { CardButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { removeAction } from "@/components/RowMenu";
import { useCanWrite } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import { poolQueries, type SnapshotRow } from "./data";
import { usePoolSheets } from "./sheets";

export function SnapshotsCard({ fsid, pool }: { fsid: string; pool: PoolRow }) {
  const { t } = useTranslation("pools");
  const format = useFormat();
  const canWrite = useCanWrite("pool");
  const sheets = usePoolSheets(fsid);
  const query = useQuery(poolQueries.snapshots(fsid, pool.id ?? 0));
  const columns = useMemo<Column<SnapshotRow>[]>(
    () => [
      plainColumn("name", t("snapshotColumn.name"), (row) => row.name),
      plainColumn("number", t("snapshotColumn.number"), (row) => row.snapshot, { end: true }),
      {
        key: "created",
        title: t("snapshotColumn.created"),
        cell: (row) => row.created_at && format.full(row.created_at),
        sort: (row) => row.created_at ?? "",
      },
    ],
    [t, format],
  );
  return (
    <Card
      title={t("tab.snapshots")}
      query={query}
      actions={
        canWrite && (
          <CardButton icon="camera" run={(from) => sheets.snapshot(pool, from)}>
            {t("snapshot")}
          </CardButton>
        )
      }
    >
      {(rows) => (
        <DataTable
          caption={t("snapshotsCaption")}
          columns={columns}
          rows={rows}
          rowKey={(row) => row.id}
          rowName={(row) => row.name}
          empty={t("snapshotsEmpty")}
          actions={
            canWrite
              ? (row) => [removeAction(t("snapshotDelete"), (from) => sheets.removeSnapshot(row, from))]
              : undefined
          }
        />
      )}
    </Card>
  );
}
