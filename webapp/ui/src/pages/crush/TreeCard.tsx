import { Button } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { PageLink } from "@/app/links";
import { list, number, useUrlState } from "@/app/urlState";
import { Card } from "@/components/Card";
import { type Column, DataTable } from "@/components/DataTable";
import { Meter } from "@/components/Meter";
import type { Tree } from "@/components/tree";
import { useCanWrite } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import { type CrushBucket, crushTree } from "@/maps/crushTree";
import { CrushIcicle } from "./CrushIcicle";
import { crushQueries, type TreeRow, treeRows } from "./data";
import { useCrushSheets } from "./sheets";

/** `top`: the bucket that the picture shows; 1, which is none, shows all. `fold`: those that hide what they hold. */
const SEARCH = { top: number(1), fold: list() };
const depthOf = ({ depth }: TreeRow) => depth;
const keyOf = ({ id }: TreeRow) => id;

export function TreeCard({ fsid }: { fsid: string }) {
  const { t } = useTranslation("crush");
  const query = useQuery(crushQueries.nodes(fsid));
  return (
    <Card title={t("tab.tree")} query={query} lines={10} titleHidden>
      {(nodes) => <CrushTable fsid={fsid} nodes={nodes as CrushBucket[]} />}
    </Card>
  );
}

function CrushTable({ fsid, nodes }: { fsid: string; nodes: CrushBucket[] }) {
  const { t } = useTranslation("crush");
  const format = useFormat();
  const canWrite = useCanWrite("crush");
  const sheets = useCrushSheets(fsid);
  const [{ top, fold }, set] = useUrlState(SEARCH);
  const types = useQuery(crushQueries.types(fsid)).data?.data;
  const df = useQuery(crushQueries.df(fsid)).data?.data;
  const tree = useMemo(() => {
    const ranks = new Map(types?.map(({ id, name }) => [name, id]));
    return crushTree(nodes, (type) => ranks.get(type) ?? 0);
  }, [nodes, types]);
  const rows = useMemo(() => treeRows(tree, new Map(df?.map((one) => [one.id, one]))), [tree, df]);
  const columns = useMemo<Column<TreeRow>[]>(
    () => [
      {
        key: "name",
        title: t("column.name"),
        cell: (row) =>
          row.id < 0 ? (
            row.name
          ) : (
            <PageLink page="osds" id={row.id}>
              {row.name}
            </PageLink>
          ),
        sort: (row) => row.name,
      },
      { key: "type", title: t("column.type"), cell: (row) => row.type, sort: (row) => row.type },
      {
        key: "weight",
        title: t("column.weight"),
        cell: (row) => format.number(row.weight),
        sort: (row) => row.weight,
        end: true,
      },
      {
        key: "osds",
        title: t("column.osds"),
        cell: (row) => format.number(row.osds),
        sort: (row) => row.osds,
        end: true,
        optional: true,
      },
      {
        key: "size",
        title: t("column.size"),
        cell: (row) => row.size !== null && format.bytes(row.size),
        sort: (row) => row.size ?? -1,
        end: true,
        optional: true,
      },
      {
        key: "used",
        title: t("column.used"),
        cell: (row) =>
          row.size !== null &&
          row.size > 0 && (
            <Meter ratio={(row.used ?? 0) / row.size} label={format.percent((row.used ?? 0) / row.size)} />
          ),
        sort: (row) => (row.size ? (row.used ?? 0) / row.size : -1),
        optional: true,
      },
      { key: "id", title: t("column.id"), cell: (row) => row.id, sort: (row) => row.id, end: true, extra: true },
    ],
    [t, format],
  );
  const folding = useMemo<Tree<TreeRow>>(
    () => ({
      depth: depthOf,
      folded: new Set(fold),
      onFold: (key, on) => set({ fold: on ? [...fold, key] : fold.filter((one) => one !== key) }),
    }),
    [fold, set],
  );
  /** Those right above the OSDs: what is left is short also in a big cluster. */
  const hosts = useMemo(
    () => rows.filter((row, at) => row.id < 0 && (rows[at + 1]?.id ?? -1) >= 0).map(({ id }) => String(id)),
    [rows],
  );
  const names = types?.filter(({ id }) => id > 0).map(({ name }) => name) ?? [];
  return (
    <div className="calamari-stack">
      <CrushIcicle tree={tree} rows={rows} top={top === 1 ? undefined : top} onTop={(id) => set({ top: id ?? 1 })} />
      <DataTable
        main="crush"
        caption={t("caption")}
        columns={columns}
        rows={rows}
        rowKey={keyOf}
        rowName={({ name }) => name}
        empty={t("empty")}
        tree={folding}
        toolbar={
          <>
            <Button size="xs" variant="default" onClick={() => set({ fold: fold.length ? [] : hosts })}>
              {t(fold.length ? "unfoldAll" : "foldHosts")}
            </Button>
            {canWrite && (
              <Button size="xs" variant="default" onClick={(event) => sheets.create(tree, names, event.currentTarget)}>
                {t("create.button")}
              </Button>
            )}
          </>
        }
        actions={
          canWrite
            ? (row) =>
                row.id >= 0
                  ? [{ key: "move", label: t("move.button"), run: (from) => sheets.moveOsd(row, tree, from) }]
                  : [
                      { key: "move", label: t("move.button"), run: (from) => sheets.move(row, tree, from) },
                      ...(row.osds
                        ? [
                            {
                              key: "reweight",
                              label: t("reweight.button"),
                              run: (from: HTMLElement | null) => sheets.reweight(row, tree, from),
                            },
                          ]
                        : []),
                      {
                        key: "rename",
                        label: t("rename.button"),
                        icon: "edit" as const,
                        run: (from: HTMLElement | null) => sheets.rename(row, from),
                      },
                      ...(tree.buckets.get(row.id)?.items.length === 0
                        ? [
                            {
                              key: "remove",
                              label: t("remove.button"),
                              icon: "trash" as const,
                              danger: true,
                              run: (from: HTMLElement | null) => sheets.remove(row, from),
                            },
                          ]
                        : []),
                    ]
            : undefined
        }
      />
    </div>
  );
}
