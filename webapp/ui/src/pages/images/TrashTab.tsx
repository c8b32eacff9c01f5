import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { command } from "@/api/resources";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { Cut } from "@/components/Cut";
import { type Column, DataTable } from "@/components/DataTable";
import { ifOffered, offered, type RowAction } from "@/components/RowMenu";
import { type BulkItem, type Focus, openBulk, openForm, openSheet } from "@/components/sheets";
import { StateMark } from "@/components/StateMark";
import { Ago } from "@/components/Ago";
import { sharedColumns } from "./cells";
import { known } from "./checks";
import { type Context, imageQueries, type TrashRow } from "./data";
import classes from "./Images.module.css";
import { namespaceOf, refusals } from "./words";

/** What it was called; its id has Ceph's image id in place of the name. */
const nameOf = ({ id, name }: TrashRow) => `${namespaceOf(id)}/${name}`;
const keptUntil = ({ kept_until: until }: TrashRow) => (until && Date.parse(until) > Date.now() ? until : null);

export function TrashTab({ context }: { context: Context }) {
  const { t, fsid, format } = context;
  const query = useQuery(imageQueries.trash(fsid));
  const columns = useMemo<Column<TrashRow>[]>(() => {
    const { size, used, owner, snapshots } = sharedColumns(context);
    return [
      { key: "name", title: t("column.image"), cell: (row) => <Cut title={nameOf(row)} />, sort: nameOf },
      { key: "state", title: t("column.state"), cell: (row) => <TrashMarks context={context} row={row} /> },
      { ...size, optional: true },
      used,
      owner,
      snapshots,
      {
        key: "deleted",
        title: t("trash.deleted"),
        optional: true,
        cell: (row) => <Ago time={row.deleted_at} never={t("unknown")} />,
        sort: (row) => row.deleted_at ?? "",
      },
      { key: "id", title: t("column.imageId"), extra: true, cell: (row) => row.image_id, sort: (row) => row.id },
    ];
  }, [context, t]);
  return (
    <Card title={t("tab.trash")} titleHidden query={query} lines={6}>
      {(rows) => (
        <>
          {rows.length > 0 && (
            <p className={classes.text}>
              {t("trash.total", { bytes: format.bytes(rows.reduce((sum, row) => sum + (row.used_bytes ?? 0), 0)) })}
            </p>
          )}
          <DataTable
            main="images-trash"
            caption={t("caption.trash")}
            columns={columns}
            rows={rows}
            rowKey={({ id }) => id}
            rowName={nameOf}
            actions={(row) => trashActions(context, row)}
            bulk={ifOffered((chosen: TrashRow[]) => bulkActions(context, chosen))}
            empty={t("empty.trash")}
          />
        </>
      )}
    </Card>
  );
}

function TrashMarks({ context: { t, format }, row }: { context: Context; row: TrashRow }) {
  const until = keptUntil(row);
  return (
    <span className={classes.marks}>
      {(row.source === "removing" || row.source === "migration") && (
        <StateMark tone="warn">{t(`trash.${row.source}`)}</StateMark>
      )}
      {row.error && (
        <StateMark tone="err">
          <Cut title={t("state.damaged", { reason: row.error })} />
        </StateMark>
      )}
      {row.purge_error && (
        <StateMark tone="err" wrap>
          {t("trash.failing", { reason: row.purge_error })}
        </StateMark>
      )}
      {refusals(row, "purge").map((reason) => (
        <StateMark key={reason} tone="warn" wrap>
          {reason}
        </StateMark>
      ))}
      {until && (
        <StateMark tone="info" icon="clock" wrap>
          {t("trash.kept", { time: format.full(until) })}
        </StateMark>
      )}
      {row.clones > 0 && (
        <PageLink page="images" search={{ tab: "space" }}>
          {t("trash.needed", { count: row.clones })}
        </PageLink>
      )}
    </span>
  );
}

/** The source of a migration belongs to that. */
function trashActions(context: Context, row: TrashRow): RowAction[] {
  const { t } = context;
  if (row.source === "migration") return [];
  return offered(context, [
    {
      key: "restore",
      label: t("restore.label"),
      icon: "undo",
      needs: "update",
      when: row.source !== "removing",
      run: (from) => restore(context, row, from),
    },
    {
      key: "purge",
      label: t("purge.label"),
      icon: "trash",
      danger: true,
      needs: "delete",
      when: refusals(row, "purge").length === 0,
      run: (from) => purge(context, row, from),
    },
  ]);
}

function bulkActions(context: Context, rows: TrashRow[]): RowAction[] {
  const { t, fsid } = context;
  const item = (verb: "restore" | "purge", row: TrashRow): BulkItem => {
    const { id, source, snapshots, clones } = row;
    // Several images in the trash may have had this name.
    const name = `${nameOf(row)} (${row.image_id})`;
    const busy = (source === "migration" || (source === "removing" && verb === "restore")) && t(`trash.${source}`);
    if (verb === "restore") return { name, refusal: busy, action: () => command(fsid, "rbd_trash", id, verb) };
    return {
      name,
      refusal: busy || refusals(row, verb)[0] || (clones > 0 && t("purge.clones", { count: clones })),
      checks: known(
        snapshots > 0 && { key: "snapshots", tone: "warn", text: t("purge.snapshots", { count: snapshots }) },
      ),
      action: () => command(fsid, "rbd_trash", id, verb, snapshots > 0 ? { snapshots: true } : {}),
    };
  };
  const ask = (verb: "restore" | "purge", returnTo: Focus) =>
    openBulk({
      title: t(`${verb}.many`, { count: rows.length }),
      text: t(`${verb}.manyText`),
      button: t(`${verb}.label`),
      danger: verb === "purge",
      final: verb === "purge",
      items: rows.map((row) => item(verb, row)),
      returnTo,
    });
  return offered(context, [
    { key: "restore", label: t("restore.label"), icon: "undo", needs: "update", run: (from) => ask("restore", from) },
    { key: "purge", label: t("purge.label"), icon: "trash", needs: "delete", run: (from) => ask("purge", from) },
  ]);
}

function restore({ fsid, t }: Context, row: TrashRow, returnTo: Focus): void {
  openForm<{ name: string }>({
    title: t("restore.title", { image: nameOf(row) }),
    button: t("restore.label"),
    fields: [{ name: "name", exact: true, label: t("field.name"), required: true }],
    initial: { name: row.name },
    action: (parsed) => command(fsid, "rbd_trash", row.id, "restore", parsed),
    headline: () => t("restore.headline", { image: nameOf(row) }),
    returnTo,
  });
}

function purge({ fsid, t, format }: Context, row: TrashRow, returnTo: Focus): void {
  const { snapshots, clones } = row;
  const until = keptUntil(row);
  const body = snapshots > 0 ? { snapshots: true } : {};
  openSheet({
    title: t("purge.title", { image: nameOf(row) }),
    text: t("purge.text"),
    // Several images in the trash may have had this name.
    facts: [
      { label: t("column.imageId"), value: row.image_id },
      ...(row.deleted_at ? [{ label: t("trash.deleted"), value: format.full(row.deleted_at) }] : []),
    ],
    button: t("purge.button"),
    danger: true,
    checks: known(
      clones > 0 && { key: "clones", tone: "err", text: t("purge.clones", { count: clones }) },
      until !== null && { key: "early", tone: "err", text: t("purge.early", { time: format.full(until) }) },
      snapshots > 0 && { key: "snapshots", tone: "warn", text: t("purge.snapshots", { count: snapshots }) },
    ),
    typed: row.name,
    always: true,
    actions: [command(fsid, "rbd_trash", row.id, "purge", body)],
    headline: t("purge.headline", { image: nameOf(row) }),
    returnTo,
  });
}
