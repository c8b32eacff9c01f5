import { Button } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { Card } from "@/components/Card";
import { Cut } from "@/components/Cut";
import { type Column, DataTable } from "@/components/DataTable";
import { Missing } from "@/components/Missing";
import { StateMark } from "@/components/StateMark";
import { sharedColumns } from "./cells";
import { type Context, imageQueries, type ImageRow, type SnapshotRow } from "./data";
import classes from "./Images.module.css";
import { snapshotActions } from "./snapshotSheets";

const nameOf = (row: SnapshotRow) => row.original_name ?? row.name;

export function SnapshotsCard({ context, image }: { context: Context; image: ImageRow }) {
  const { t, fsid, format } = context;
  const query = useQuery(imageQueries.snapshots(fsid, image.id));
  const usage = useQuery(imageQueries.usage(fsid, image.id));
  const lines = usage.data?.data;
  const columns = useMemo<Column<SnapshotRow>[]>(() => {
    const written = new Map(lines?.map((line) => [line.snapshot, line.used_size]));
    const writtenColumn: Column<SnapshotRow> = {
      key: "written",
      title: t("usage.written"),
      end: true,
      cell: ({ name }) => written.has(name) && format.bytes(written.get(name) ?? 0),
      sort: ({ name }) => written.get(name) ?? -1,
    };
    return [
      { key: "name", title: t("field.name"), cell: (row) => <Cut title={nameOf(row)} />, sort: nameOf },
      {
        key: "state",
        title: t("column.state"),
        cell: ({ kind, protected: isProtected }) => (
          <span className={classes.marks}>
            {kind !== "user" && (
              <StateMark tone={kind === "trash" ? "warn" : "quiet"} icon={kind === "trash" ? "trash" : "info"}>
                {t(`snapshot.kind.${kind}`)}
              </StateMark>
            )}
            {isProtected && (
              <StateMark tone="info" icon="lock">
                {t("snapshot.protected")}
              </StateMark>
            )}
          </span>
        ),
      },
      {
        key: "created",
        title: t("column.created"),
        optional: true,
        cell: (row) => row.created_at && format.full(row.created_at),
        sort: (row) => row.snapshot_id,
      },
      { ...sharedColumns(context).size, optional: true },
      ...(lines ? [writtenColumn] : []),
      {
        key: "clones",
        title: t("column.clones"),
        end: true,
        optional: true,
        cell: (row) => (row.clones ? format.number(row.clones) : null),
        sort: (row) => row.clones,
      },
    ];
  }, [context, t, format, lines]);
  return (
    <Card
      title={t("column.snapshots")}
      query={query}
      summary={
        lines && t("usage.total", { bytes: format.bytes(lines.reduce((sum, line) => sum + (line.used_size ?? 0), 0)) })
      }
      actions={
        !image.error && (
          <Button
            size="compact-sm"
            variant="default"
            title={t("usage.help")}
            loading={usage.isFetching}
            onClick={() => void usage.refetch()}
          >
            {t("usage.measure")}
          </Button>
        )
      }
    >
      {(rows) => (
        <>
          <Missing parts={[{ what: t("usage.measure"), query: usage }]} />
          <DataTable
            caption={t("caption.snapshots")}
            columns={columns}
            rows={rows}
            rowKey={(row) => row.snapshot_id}
            rowName={nameOf}
            actions={(row) => snapshotActions(context, image, row)}
            empty={t("empty.snapshots")}
          />
        </>
      )}
    </Card>
  );
}
