import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { PageLink } from "@/app/links";
import { list, number, useUrlState } from "@/app/urlState";
import { PageButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable, numberColumn, plainColumn } from "@/components/DataTable";
import { Meter } from "@/components/Meter";
import { applicable, removeAction, type RowAction } from "@/components/RowMenu";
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
      plainColumn("type", t("column.type"), (row) => row.type),
      numberColumn("weight", t("column.weight"), (row) => row.weight, format.number),
      numberColumn("osds", t("column.osds"), (row) => row.osds, format.number, { optional: true }),
      numberColumn("size", t("column.size"), (row) => row.size, format.bytes, { optional: true }),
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
      plainColumn("id", t("column.id"), (row) => row.id, { end: true, extra: true }),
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
  const actions = (row: TreeRow): RowAction[] => {
    if (row.id >= 0) return [{ key: "move", label: t("move.button"), run: (from) => sheets.moveOsd(row, tree, from) }];
    const isEmpty = tree.buckets.get(row.id)?.items.length === 0;
    return applicable([
      { key: "move", label: t("move.button"), run: (from) => sheets.move(row, tree, from) },
      {
        key: "reweight",
        label: t("reweight.button"),
        when: row.osds > 0,
        run: (from) => sheets.reweight(row, tree, from),
      },
      { key: "rename", label: t("rename.button"), icon: "edit", run: (from) => sheets.rename(row, from) },
      removeAction(t("remove.button"), (from) => sheets.remove(row, from), { when: isEmpty }),
    ]);
  };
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
            <PageButton run={() => set({ fold: fold.length ? [] : hosts })}>
              {t(fold.length ? "unfoldAll" : "foldHosts")}
            </PageButton>
            {canWrite && <PageButton run={(from) => sheets.create(tree, names, from)}>{t("create.button")}</PageButton>}
          </>
        }
        actions={canWrite ? actions : undefined}
      />
    </div>
  );
}
