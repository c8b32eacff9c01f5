import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { create, type Creation, remove, type Update, update } from "@/api/resources";
import { PageLink } from "@/app/links";
import { CardButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { offered, removeAction, type RowAction } from "@/components/RowMenu";
import { asOptions, type Focus, openForm, openSheet } from "@/components/sheets";
import { StateMark } from "@/components/StateMark";
import { type Context, imageQueries, type NamespaceRow } from "./data";

const MODES = ["disabled", "image", "pool"] as const;

export function NamespacesTab({ context }: { context: Context }) {
  const { t, fsid, format, namespaces, may } = context;
  const query = useQuery(imageQueries.namespaces(fsid));
  const columns = useMemo<Column<NamespaceRow>[]>(() => {
    // The totals of a namespace that cannot be listed are not zero.
    const total = (
      key: "images" | "size" | "used_bytes" | "trash_images" | "trash_bytes",
      title: string,
      write: (value: number) => string,
    ) => ({
      key,
      title,
      end: true,
      optional: key !== "images",
      cell: (row: NamespaceRow) => (row.mirroring === null && row.images === 0 ? null : write(row[key])),
      sort: (row: NamespaceRow) => row[key],
    });
    const mode = ({ mirroring }: NamespaceRow) => {
      const found = MODES.find((one) => one === mirroring);
      return found ? t(`namespace.mode.${found}`) : (mirroring ?? t("unknown"));
    };
    return [
      {
        key: "id",
        title: t("field.place"),
        cell: ({ id }) => (
          <PageLink page="images" search={{ place: id }}>
            {id}
          </PageLink>
        ),
        sort: ({ id }) => id,
      },
      total("images", t("tab.images"), format.number),
      total("size", t("column.size"), format.bytes),
      total("used_bytes", t("column.used"), format.bytes),
      total("trash_images", t("namespace.trashImages"), format.number),
      total("trash_bytes", t("namespace.trashBytes"), format.bytes),
      plainColumn("mirroring", t("column.mirroring"), mode, { optional: true }),
      {
        key: "problem",
        title: t("column.state"),
        cell: ({ problem }) =>
          problem && (
            <StateMark tone="warn">
              {t(problem.code === "no_change_caps" ? "namespace.noChange" : "namespace.noList")}
            </StateMark>
          ),
      },
    ];
  }, [t, format]);
  return (
    <Card
      title={t("tab.namespaces")}
      query={query}
      actions={
        may("create") &&
        namespaces.length > 0 && (
          <CardButton icon="plus" run={(from) => createNamespace(context, from)}>
            {t("namespace.create")}
          </CardButton>
        )
      }
    >
      {(rows) => (
        <DataTable
          main="images-namespaces"
          caption={t("caption.namespaces")}
          columns={columns}
          rows={rows}
          rowKey={({ id }) => id}
          actions={(row) => namespaceActions(context, row)}
          empty={t("noPool.text")}
        />
      )}
    </Card>
  );
}

function namespaceActions(context: Context, row: NamespaceRow): RowAction[] {
  const { t } = context;
  return offered(context, [
    {
      key: "mirroring",
      label: t("namespace.mirroring"),
      icon: "edit",
      needs: "update",
      when: row.mirroring !== null,
      run: (from) => setMirroring(context, row, from),
    },
    removeAction(t("button.delete"), (from) => removeNamespace(context, row, from), {
      needs: "delete",
      when: row.name !== "",
    }),
  ]);
}

function createNamespace({ fsid, t, namespaces }: Context, returnTo: Focus): void {
  const pools = [...new Set(namespaces.map(({ pool }) => pool))];
  openForm<Creation<"rbd_namespace">>({
    title: t("namespace.create"),
    text: t("namespace.createText"),
    button: t("button.create"),
    fields: [
      { name: "name", label: t("field.name"), required: true },
      { name: "pool", label: t("column.pool"), kind: "select", options: asOptions(pools) },
    ],
    initial: { pool: pools[0] ?? "" },
    action: (parsed) => create(fsid, "rbd_namespace", parsed),
    headline: ({ pool, name }) => t("namespace.createHeadline", { namespace: `${pool}/${name}` }),
    returnTo,
  });
}

function setMirroring({ fsid, t, may }: Context, { id, mirroring: present }: NamespaceRow, returnTo: Focus): void {
  const headline = t("namespace.mirroringHeadline", { namespace: id });
  openForm<Update<"rbd_namespace">>({
    title: t("namespace.mirroringTitle", { namespace: id }),
    text: t("namespace.mirroringText"),
    button: t("button.save"),
    fields: [
      {
        name: "mirroring",
        label: t("mirroring.mode"),
        kind: "select",
        options: MODES.map((value) => ({ value, label: t(`namespace.mode.${value}`) })),
      },
    ],
    initial: { mirroring: present ?? "" },
    changesOnly: true,
    action: (parsed) => update(fsid, "rbd_namespace", id, parsed),
    confirm: ({ mirroring }) =>
      mirroring === "disabled" && present !== "image" && may("delete")
        ? {
            title: t("namespace.disableTitle", { namespace: id }),
            text: t("namespace.disableText"),
            button: t("disable_mirroring.label"),
            danger: true,
            typed: id,
            always: true,
            actions: [update(fsid, "rbd_namespace", id, { mirroring })],
            headline,
            returnTo,
          }
        : undefined,
    headline: () => headline,
    returnTo,
  });
}

function removeNamespace({ fsid, t }: Context, { id }: NamespaceRow, returnTo: Focus): void {
  openSheet({
    title: t("namespace.removeTitle", { namespace: id }),
    text: t("namespace.removeText"),
    button: t("button.delete"),
    danger: true,
    actions: [remove(fsid, "rbd_namespace", id)],
    headline: t("namespace.removeHeadline", { namespace: id }),
    returnTo,
  });
}
