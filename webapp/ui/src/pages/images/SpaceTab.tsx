import { NativeSelect, Switch } from "@mantine/core";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { lazy, Suspense, useMemo, useState } from "react";
import { choice, flag, useUrlState } from "@/app/urlState";
import { Card } from "@/components/Card";
import { Cut } from "@/components/Cut";
import { type Column, DataTable } from "@/components/DataTable";
import { offered, removeAction } from "@/components/RowMenu";
import { StateMark } from "@/components/StateMark";
import type { Tree } from "@/components/tree";
import { ImageLink, sharedColumns } from "./cells";
import { type Context, imageQueries, type TreeRow, type UnusedRow } from "./data";
import classes from "./Images.module.css";
import { flatten, moveToTrash } from "./imageSheets";
import { namespaceOf } from "./words";

const FreeableCard = lazy(() => import("./FreeableCard"));

type Node = TreeRow["nodes"][number];

const MONTHS = ["1", "3", "6", "12", "24"] as const;
const SEARCH = { months: choice(MONTHS, "3"), all: flag() };

const keepsDeleted = (tree: TreeRow) => tree.deleted_snapshots > 0 || tree.nodes.some((node) => node.in_trash);
const nameOf = ({ id, name, in_trash: inTrash }: Node) => (inTrash ? `${namespaceOf(id)}/${name}` : id);

/** Why space does not come back. */
export function SpaceTab({ context }: { context: Context }) {
  return (
    <div className="calamari-stack">
      <Suspense>{context.can("pool", "read") && <FreeableCard fsid={context.fsid} />}</Suspense>
      <CloneTrees context={context} />
      <Unused context={context} />
    </div>
  );
}

function CloneTrees({ context }: { context: Context }) {
  const { t, fsid, format } = context;
  const [{ all }, set] = useUrlState(SEARCH);
  const [folded, setFolded] = useState<ReadonlySet<string>>(new Set());
  const query = useQuery(imageQueries.trees(fsid));
  const trees = query.data?.data;
  const nodes = useMemo(
    () =>
      (trees ?? [])
        .filter((tree) => all || keepsDeleted(tree))
        .toSorted((a, b) => b.trash_bytes - a.trash_bytes)
        .flatMap((tree) => tree.nodes),
    [trees, all],
  );
  const tree = useMemo<Tree<Node>>(
    () => ({
      depth: (node) => node.depth,
      folded,
      onFold: (key, fold) => setFolded(new Set(fold ? [...folded, key] : [...folded].filter((one) => one !== key))),
    }),
    [folded],
  );
  const columns = useMemo<Column<Node>[]>(() => {
    const { used, owner } = sharedColumns(context);
    return [
      {
        key: "image",
        title: t("column.image"),
        cell: (node) => (
          <Cut title={nameOf(node)}>
            <ImageLink id={node.id} name={nameOf(node)} inTrash={node.in_trash} />
          </Cut>
        ),
      },
      {
        key: "state",
        title: t("column.state"),
        cell: (node) => (
          <span className={classes.marks}>
            {node.in_trash && (
              <StateMark tone="warn" icon="trash">
                {t("trees.inTrash")}
              </StateMark>
            )}
            {node.snapshot_deleted && (
              <StateMark tone="warn" icon="camera">
                {t("trees.keepsSnapshot")}
              </StateMark>
            )}
          </span>
        ),
      },
      {
        key: "snapshot",
        title: t("trees.snapshot"),
        optional: true,
        cell: (node) => <Cut title={node.snapshot ?? ""} />,
      },
      { ...used, sort: undefined },
      { ...owner, sort: undefined },
    ];
  }, [context, t]);
  const total = (of: (row: TreeRow) => number) => (trees ?? []).reduce((sum, row) => sum + of(row), 0);
  return (
    <Card
      title={t("trees.title")}
      query={query}
      summary={
        trees?.some(keepsDeleted) &&
        t("trees.total", {
          bytes: format.bytes(total((row) => row.trash_bytes)),
          count: total((row) => row.deleted_snapshots),
        })
      }
      actions={
        <Switch
          size="xs"
          label={t("trees.all")}
          checked={all}
          onChange={(event) => set({ all: event.currentTarget.checked })}
        />
      }
    >
      {() => (
        <>
          <p className={`calamari-quiet ${classes.text}`}>{t("trees.text")}</p>
          <DataTable
            caption={t("caption.trees")}
            columns={columns}
            rows={nodes}
            rowKey={(node) => `${node.in_trash} ${node.id}`}
            rowName={nameOf}
            tree={tree}
            actions={({ id, depth, in_trash: inTrash }) =>
              offered(context, [
                {
                  key: "flatten",
                  label: t("flatten.label"),
                  needs: "update",
                  when: depth > 0 && !inTrash,
                  run: (from) => flatten(context, id, from),
                },
              ])
            }
            empty={t(all ? "empty.trees" : "empty.keeping")}
          />
        </>
      )}
    </Card>
  );
}

function Unused({ context }: { context: Context }) {
  const { t, fsid, format } = context;
  const [{ months }, set] = useUrlState(SEARCH);
  const query = useQuery({
    ...imageQueries.unused(fsid, Math.round((Number(months) * 365) / 12)),
    placeholderData: keepPreviousData,
  });
  const rows: UnusedRow[] | undefined = query.data?.data;
  const columns = useMemo<Column<UnusedRow>[]>(() => {
    const { image, opened, size, used, owner, snapshots } = sharedColumns(context);
    return [image, opened, { ...size, optional: true }, used, owner, snapshots];
  }, [context]);
  const unmeasured = rows?.filter((row) => row.used_bytes === null).length ?? 0;
  const bytes = format.bytes(rows?.reduce((sum, row) => sum + (row.used_bytes ?? 0), 0) ?? 0);
  return (
    <Card
      title={t("unused.title")}
      query={query}
      summary={
        rows && rows.length > 0 && t(unmeasured > 0 ? "unused.atLeast" : "unused.total", { count: rows.length, bytes })
      }
      actions={
        <NativeSelect
          size="xs"
          aria-label={t("unused.since")}
          value={months}
          onChange={(event) => set({ months: event.currentTarget.value as typeof months })}
          data={MONTHS.map((value) => ({ value, label: t("unused.months", { count: Number(value) }) }))}
        />
      }
    >
      {() => (
        <>
          <p className={`calamari-quiet ${classes.text}`}>{t("unused.text")}</p>
          <DataTable
            caption={t("caption.unused")}
            columns={columns}
            rows={rows ?? []}
            rowKey={({ id }) => id}
            actions={(row) =>
              offered(context, [
                removeAction(t("remove.label"), (from) => moveToTrash(context, row, from), { needs: "delete" }),
              ])
            }
            empty={t("empty.unused")}
          />
        </>
      )}
    </Card>
  );
}
