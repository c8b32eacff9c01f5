import { type Arguments, command, create, type Creation, type Update, update } from "@/api/resources";
import { askToDelete, type Deletable, deletionItem } from "@/components/deletion";
import { offered, removeAction, type RowAction } from "@/components/RowMenu";
import { asOptions, type Focus, type FormField, openBulk, openForm, openSheet } from "@/components/sheets";
import { usedByChecks } from "@/components/usedBy";
import { writeBytes } from "@/format/bytes";
import {
  type Context,
  type GroupRow,
  isCloning,
  type MountRow,
  readDeletion,
  readGroupUsers,
  type SnapshotRow,
  type SubvolumeRow,
} from "./data";

const nameField = ({ t }: Context): FormField<{ name: string }> => ({
  name: "name",
  label: t("field.name"),
  help: t("field.nameHelp"),
  required: true,
});
const quotaField = ({ t }: Context): FormField<{ quota_bytes: number }> => ({
  name: "quota_bytes",
  label: t("column.quota"),
  help: t("field.quotaHelp"),
  kind: "bytes",
  whenEmpty: 0,
});
const filesystemField = ({ t }: Context, names: string[]): FormField<{ filesystem: string }> => ({
  name: "filesystem",
  label: t("field.filesystem"),
  kind: "select",
  required: true,
  options: asOptions(names),
});

/** The server refuses a group of another file system. */
function groupField({ t, groups }: Context, filesystems: string[]): FormField<{ group: string }> {
  const names = groups.filter(({ filesystem }) => filesystems.includes(filesystem)).map(({ name }) => name);
  return {
    name: "group",
    label: t("field.group"),
    kind: "select",
    options: [{ value: "", label: t("field.noGroup") }, ...asOptions([...new Set(names)])],
  };
}

/** `onRemoved` is for its own page. */
export function subvolumeActions(context: Context, row: SubvolumeRow, onRemoved?: () => void): RowAction[] {
  const { t } = context;
  const when = (row.state ?? "complete") === "complete";
  return offered(context, [
    {
      key: "grant",
      label: t("access.grant"),
      icon: "user",
      needs: "update",
      when,
      run: (from) => grant(context, row, from),
    },
    {
      key: "resize",
      label: t("resize.label"),
      icon: "edit",
      needs: "update",
      when: row.state === "complete",
      run: (from) => resize(context, row, from),
    },
    {
      key: "snapshot",
      label: t("snapshot.create"),
      icon: "camera",
      needs: "create",
      when,
      run: (from) => createSnapshot(context, row, from),
    },
    {
      key: "cancel",
      label: t("cancel.label"),
      icon: "cancel",
      needs: "update",
      when: isCloning(row),
      run: (from) => cancelClone(context, row, from),
    },
    removeAction(t("button.delete"), (from) => removeSubvolume(context, row, from, onRemoved), {
      needs: "delete",
      when: !isCloning(row),
    }),
  ]);
}

export function createSubvolume(context: Context, filesystems: string[], returnTo: Focus): void {
  const { t, fsid } = context;
  openForm<Creation<"subvolume">>({
    title: t("create.title"),
    button: t("button.create"),
    fields: [
      nameField(context),
      filesystemField(context, filesystems),
      groupField(context, filesystems),
      quotaField(context),
      { name: "mode", label: t("field.mode"), placeholder: "755", advanced: true },
      { name: "uid", label: t("field.uid"), kind: "integer", min: 0, advanced: true },
      { name: "gid", label: t("field.gid"), kind: "integer", min: 0, advanced: true },
      { name: "data_pool", exact: true, label: t("column.pool"), help: t("field.poolHelp"), advanced: true },
      {
        name: "namespace_isolated",
        label: t("field.isolated"),
        help: t("field.isolatedHelp"),
        kind: "switch",
        advanced: true,
      },
    ],
    initial: { filesystem: filesystems[0] ?? "", namespace_isolated: true },
    action: (parsed) => create(fsid, "subvolume", parsed),
    headline: ({ name }) => t("create.headline", { name }),
    returnTo,
  });
}

function resize(context: Context, { id, name, quota_bytes: present }: SubvolumeRow, returnTo: Focus): void {
  const { t, fsid } = context;
  const title = t("resize.title", { name });
  openForm<Update<"subvolume">>({
    title,
    button: t("button.save"),
    fields: [quotaField(context)],
    initial: { quota_bytes: present ? writeBytes(present) : "" },
    action: (parsed) => update(fsid, "subvolume", id, parsed),
    headline: () => title,
    returnTo,
  });
}

function deletionOf(fsid: string, id: string): Deletable {
  return { read: () => readDeletion(fsid, id), remove: (body) => command(fsid, "subvolume", id, "remove", body) };
}

export function bulkActions(context: Context, rows: SubvolumeRow[]): RowAction[] {
  const { t, fsid } = context;
  const count = rows.length;
  const snapshot = (returnTo: Focus) =>
    openBulk({
      title: t("snapshot.many", { count }),
      text: t("snapshot.manyText"),
      button: t("button.create"),
      input: t("field.name"),
      items: rows.map(({ id }) => ({
        name: id,
        action: (name) => create(fsid, "subvolume_snapshot", { subvolume: id, name }),
      })),
      returnTo,
    });
  const removeAll = (returnTo: Focus) =>
    openBulk({
      title: t("remove.many", { count }),
      text: t("remove.manyText"),
      button: t("button.delete"),
      danger: true,
      items: rows.map((row) => ({
        ...deletionItem(row.id, deletionOf(fsid, row.id)),
        refusal: isCloning(row) && t("remove.cloning"),
      })),
      returnTo,
    });
  return offered(context, [
    { key: "snapshot", label: t("snapshot.create"), icon: "camera", needs: "create", run: snapshot },
    { key: "remove", label: t("button.delete"), icon: "trash", needs: "delete", run: removeAll },
  ]);
}

function removeSubvolume({ t, fsid }: Context, { id }: SubvolumeRow, returnTo: Focus, onSent?: () => void): void {
  void askToDelete({
    title: t("remove.title", { name: id }),
    text: t("remove.text"),
    button: t("button.delete"),
    ...deletionOf(fsid, id),
    onSent,
    returnTo,
  });
}

function cancelClone({ t, fsid }: Context, { id }: SubvolumeRow, returnTo: Focus): void {
  const actions = [command(fsid, "subvolume", id, "cancel_clone")];
  openSheet({
    title: t("cancel.title", { name: id }),
    text: t("cancel.text"),
    button: t("cancel.label"),
    keep: t("cancel.keep"),
    danger: true,
    actions,
    returnTo,
  });
}

/** For a new user, the subvolume's page then shows how to mount it. */
function grant({ t, fsid, go }: Context, { id }: SubvolumeRow, returnTo: Focus, known?: MountRow): void {
  let user = "";
  openForm<Arguments<"subvolume", "authorize">>({
    title: t("access.title", { name: id }),
    button: t(known ? "button.save" : "access.grant"),
    fields: [
      { name: "user", exact: true, label: t("field.user"), help: t("field.userHelp"), required: true },
      {
        name: "access",
        label: t("field.access"),
        kind: "select",
        options: (["rw", "r"] as const).map((value) => ({ value, label: t(`access.${value}`) })),
      },
    ],
    edits: known !== undefined,
    initial: { user: known?.user ?? "client.", access: known?.access ?? "rw" },
    action: (parsed) => {
      user = String(parsed.user);
      return command(fsid, "subvolume", id, "authorize", parsed);
    },
    headline: (parsed) => t("access.headline", { user: parsed.user }),
    onSent: () => known ?? go(id, { mount: user }),
    returnTo,
  });
}

export function userActions(context: Context, row: SubvolumeRow, mount: MountRow): RowAction[] {
  const { t, fsid } = context;
  const { user } = mount;
  const revoke = (returnTo: Focus) =>
    openForm<{ evict?: string }>({
      title: t("access.revokeTitle", { user }),
      text: t("access.revokeText"),
      button: t("access.revoke"),
      danger: true,
      fields: [
        {
          name: "evict",
          label: t("access.evict"),
          help: t("access.evictHelp"),
          kind: "select",
          // None is proposed: the server asks for the choice if there are clients.
          options: [
            { value: "", label: "" },
            { value: "evict", label: t("access.evictThem") },
            { value: "keep", label: t("access.keepThem") },
          ],
        },
      ],
      initial: { evict: "" },
      action: ({ evict }) =>
        command(fsid, "subvolume", row.id, "deauthorize", evict ? { user, evict: evict === "evict" } : { user }),
      headline: () => t("access.revokeHeadline", { user }),
      returnTo,
    });
  return offered(context, [
    {
      key: "change",
      label: t("access.change"),
      icon: "edit",
      needs: "update",
      run: (from) => grant(context, row, from, mount),
    },
    { key: "revoke", label: t("access.revoke"), icon: "trash", danger: true, needs: "update", run: revoke },
  ]);
}

function createSnapshot(context: Context, row: SubvolumeRow, returnTo: Focus): void {
  const { t, fsid } = context;
  openForm<{ name: string }>({
    title: t("snapshot.title", { name: row.id }),
    button: t("button.create"),
    fields: [nameField(context)],
    initial: {},
    action: ({ name }) => create(fsid, "subvolume_snapshot", { subvolume: row.id, name }),
    headline: ({ name }) => t("create.headline", { name: `${row.name}/${name}` }),
    returnTo,
  });
}

export function snapshotActions(
  context: Context,
  { filesystem, group }: SubvolumeRow,
  snapshot: SnapshotRow,
): RowAction[] {
  const { t, fsid } = context;
  const clone = (returnTo: Focus) =>
    openForm<{ name: string; group?: string }>({
      title: t("clone.title", { name: snapshot.id }),
      text: t("clone.text"),
      button: t("clone.label"),
      fields: [nameField(context), groupField(context, [filesystem])],
      initial: { group: group === "_nogroup" ? "" : group },
      action: (parsed) => create(fsid, "subvolume", { ...parsed, filesystem, clone_of: snapshot.id }),
      headline: ({ name }) => t("clone.headline", { name }),
      returnTo,
    });
  const removeIt = (returnTo: Focus) =>
    openSheet({
      title: t("snapshot.remove", { name: snapshot.name }),
      text: t("snapshot.removeText"),
      button: t("button.delete"),
      danger: true,
      actions: [command(fsid, "subvolume_snapshot", snapshot.id, "remove")],
      returnTo,
    });
  return offered(context, [
    { key: "clone", label: t("clone.label"), icon: "copy", needs: "create", run: clone },
    removeAction(t("button.delete"), removeIt, { needs: "delete" }),
  ]);
}

export function createGroup(context: Context, filesystems: string[], returnTo: Focus): void {
  const { t, fsid } = context;
  openForm<Creation<"subvolume_group">>({
    title: t("group.create"),
    button: t("button.create"),
    fields: [nameField(context), filesystemField(context, filesystems)],
    initial: { filesystem: filesystems[0] ?? "" },
    action: (parsed) => create(fsid, "subvolume_group", parsed),
    headline: ({ name }) => t("create.headline", { name }),
    returnTo,
  });
}

export function groupActions(context: Context, { id }: GroupRow): RowAction[] {
  const { t, fsid } = context;
  const run = (returnTo: Focus) =>
    openSheet({
      title: t("group.remove", { name: id }),
      text: t("group.removeText"),
      button: t("button.delete"),
      danger: true,
      actions: [command(fsid, "subvolume_group", id, "remove")],
      checks: (signal) => readGroupUsers(fsid, id, signal).then(usedByChecks),
      typed: id,
      returnTo,
    });
  return offered(context, [removeAction(t("button.delete"), run, { needs: "delete" })]);
}
