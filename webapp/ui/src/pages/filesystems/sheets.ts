import { command, create, type Creation, type Update, update } from "@/api/resources";
import { askToDelete } from "@/components/deletion";
import { editAction, offered, removeAction, type RowAction } from "@/components/RowMenu";
import { type Focus, type FormField, openForm, openSheet } from "@/components/sheets";
import { writeBytes } from "@/format/bytes";
import { type ClientRow, type Context, type DirectoryRow, type FilesystemRow, readDeletion } from "./data";

function settings({ t }: Context, advanced: boolean): FormField<Update<"filesystem">>[] {
  return [
    {
      name: "max_mds",
      label: t("field.maxMds"),
      help: t("field.maxMdsHelp"),
      kind: "integer",
      required: true,
      advanced,
    },
    {
      name: "standby_count_wanted",
      label: t("field.standbys"),
      help: t("field.standbysHelp"),
      kind: "integer",
      min: 0,
      advanced,
    },
    { name: "standby_replay", label: t("field.replay"), help: t("field.replayHelp"), kind: "switch", advanced },
  ];
}

export function createFilesystem(context: Context, returnTo?: Focus): void {
  const { t, fsid } = context;
  openForm<Partial<Creation<"filesystem">>>({
    title: t("create.title"),
    text: t("create.text"),
    button: t("button.create"),
    fields: [
      { name: "name", label: t("column.name"), help: t("create.nameHelp"), required: true },
      {
        name: "metadata_pool",
        exact: true,
        label: t("field.metadataPool"),
        help: t("create.poolHelp"),
        advanced: true,
      },
      { name: "data_pool", exact: true, label: t("field.dataPool"), help: t("create.poolHelp"), advanced: true },
      ...settings(context, true),
    ],
    initial: { max_mds: "1", standby_replay: false },
    changesOnly: true,
    action: ({ name = "", ...rest }) => create(fsid, "filesystem", { name, ...rest }),
    headline: ({ name }) => t("create.headline", { name }),
    returnTo,
  });
}

export function filesystemActions(context: Context, row: FilesystemRow): RowAction[] {
  const { t, fsid } = context;
  const edit = (returnTo: Focus) =>
    openForm<Update<"filesystem">>({
      title: t("edit.title", { name: row.id }),
      button: t("button.save"),
      fields: settings(context, false),
      initial: {
        max_mds: String(row.max_mds),
        standby_count_wanted: String(row.standby_count_wanted),
        standby_replay: row.standby_replay,
      },
      changesOnly: true,
      action: (parsed) => update(fsid, "filesystem", row.id, parsed),
      headline: () => t("edit.title", { name: row.id }),
      returnTo,
    });
  return offered(context, [
    editAction(t("button.edit"), edit, { needs: "update" }),
    removeAction(t("button.delete"), (from) => removeFilesystem(context, row.id, from), { needs: "delete" }),
  ]);
}

/** Where Ceph forbids deleting the pools, the sheet says why, and offers to delete only the file system. */
function removeFilesystem({ t, fsid }: Context, name: string, returnTo: Focus): void {
  const reading = readDeletion(fsid, name);
  const ask = (text: string, keep: boolean) =>
    askToDelete({
      title: t("remove.title", { name }),
      text,
      button: t(keep ? "remove.keeping" : "button.delete"),
      read: () => reading,
      remove: (body) => command(fsid, "filesystem", name, "remove", keep ? { ...body, keep_pools: true } : body),
      returnTo,
    });
  void reading.then(
    ({ deleted_pools: own, kept_pools: others, pools_refused: refused }) => {
      const [deleted, kept] = refused ? [[], [...own, ...others]] : [own, others];
      const sentences = [
        t("remove.text"),
        deleted.length > 0 && t("remove.deleted", { pools: deleted.join(", ") }),
        kept.length > 0 && t("remove.kept", { pools: kept.join(", ") }),
        refused,
      ];
      return ask(sentences.filter(Boolean).join(" "), refused !== null);
    },
    () => ask("", false), // shows the error
  );
}

export function clientActions(context: Context, client: ClientRow): RowAction[] {
  const { t, fsid } = context;
  const name = `client.${client.client_id}`;
  const run = (returnTo: Focus) =>
    openSheet({
      title: t("evict.title", { name }),
      text: t("evict.text"),
      facts: [
        { label: t("column.host"), value: client.hostname ?? client.address },
        { label: t("column.root"), value: `${client.filesystem}:${client.root ?? ""}` },
      ],
      button: t("evict.button"),
      danger: true,
      typed: name,
      always: true,
      actions: [command(fsid, "fs_client", client.id, "evict")],
      returnTo,
    });
  return offered(context, [{ key: "evict", label: t("evict.button"), danger: true, needs: "update", run }]);
}

export function editQuotas({ t, fsid }: Context, directory: DirectoryRow, returnTo: Focus): void {
  const title = t("quota.title", { path: directory.path });
  openForm<Update<"fs_directory">>({
    title,
    text: t("quota.text"),
    button: t("button.save"),
    fields: [
      { name: "quota_bytes", label: t("column.quota"), help: t("quota.bytesHelp"), kind: "bytes", whenEmpty: 0 },
      {
        name: "quota_files",
        label: t("column.fileQuota"),
        help: t("quota.filesHelp"),
        kind: "integer",
        min: 0,
        whenEmpty: 0,
      },
    ],
    initial: { quota_bytes: writeBytes(directory.quota_bytes), quota_files: String(directory.quota_files || "") },
    changesOnly: true,
    action: (parsed) => update(fsid, "fs_directory", directory.id, parsed),
    headline: () => title,
    returnTo,
  });
}
