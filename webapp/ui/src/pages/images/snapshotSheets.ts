import { command, type Update, update } from "@/api/resources";
import { offered, removeAction, type RowAction } from "@/components/RowMenu";
import { type Focus, openForm, openSheet } from "@/components/sheets";
import { known, notInUse } from "./checks";
import type { Context, ImageRow, SnapshotRow } from "./data";
import { createFrom, createSnapshot } from "./imageSheets";

/** Ceph itself manages all snapshots but the users'. */
export function snapshotActions(context: Context, image: ImageRow, snapshot: SnapshotRow): RowAction[] {
  const { t } = context;
  if (snapshot.kind !== "user" || image.error) return [];
  const layered = image.features.includes("layering");
  const protection = snapshot.protected ? "unprotect" : "protect";
  return offered(context, [
    {
      key: "clone",
      label: t("clone.label"),
      icon: "plus",
      needs: "create",
      when: layered,
      run: (from) => createFrom(context, "clone", snapshot.id, image, from),
    },
    {
      key: "copy",
      label: t("copy.label"),
      icon: "copy",
      needs: "create",
      run: (from) => createFrom(context, "copy", snapshot.id, image, from),
    },
    {
      key: "rename",
      label: t("rename.label"),
      icon: "edit",
      needs: "update",
      run: (from) => rename(context, snapshot, from),
    },
    {
      key: protection,
      label: t(`${protection}.label`),
      icon: "lock",
      needs: "update",
      when: layered,
      run: (from) => protect(context, snapshot, from),
    },
    {
      key: "rollback",
      label: t("rollback.label"),
      icon: "undo",
      danger: true,
      needs: "delete",
      when: image.mirroring?.primary !== false,
      run: (from) => rollback(context, image, snapshot, from),
    },
    removeAction(t("button.delete"), (from) => removeSnapshot(context, snapshot, from), {
      needs: "delete",
      when: !snapshot.protected,
    }),
  ]);
}

function rename({ fsid, t }: Context, { id, name }: SnapshotRow, returnTo: Focus): void {
  openForm<Update<"rbd_snapshot">>({
    title: t("rename.title", { name: id }),
    button: t("rename.label"),
    fields: [{ name: "name", exact: true, label: t("field.name"), required: true }],
    initial: { name },
    changesOnly: true,
    action: (parsed) => update(fsid, "rbd_snapshot", id, parsed),
    headline: () => t("rename.headline", { name: id }),
    returnTo,
  });
}

function protect({ fsid, t }: Context, { id, protected: is }: SnapshotRow, returnTo: Focus): void {
  const verb = is ? "unprotect" : "protect";
  openSheet({
    title: t(`${verb}.title`, { snapshot: id }),
    text: t(`${verb}.text`),
    button: t(`${verb}.label`),
    actions: [update(fsid, "rbd_snapshot", id, { protected: !is })],
    headline: t(`${verb}.headline`, { snapshot: id }),
    returnTo,
  });
}

function rollback(context: Context, image: ImageRow, snapshot: SnapshotRow, returnTo: Focus): void {
  const { fsid, t, format, may } = context;
  const names = { image: image.id, snapshot: snapshot.name };
  const resized = t("rollback.resized", { size: format.bytes(snapshot.size) });
  openSheet({
    title: t("rollback.title", names),
    text: t("rollback.text"),
    facts: snapshot.created_at ? [{ label: t("rollback.created"), value: format.full(snapshot.created_at) }] : [],
    button: t("rollback.label"),
    danger: true,
    checks: notInUse(
      context,
      image.id,
      snapshot.size === image.size ? [] : [{ key: "size", tone: "warn", text: resized }],
    ),
    alternatives: may("create")
      ? [
          {
            label: t("copy.label"),
            help: t("rollback.copyInstead"),
            run: () => createFrom(context, "copy", snapshot.id, image, returnTo),
          },
          {
            label: t("snapshot.label"),
            help: t("rollback.snapshotFirst"),
            run: () => createSnapshot(context, image, returnTo),
          },
        ]
      : [],
    typed: image.name,
    always: true,
    actions: [command(fsid, "rbd_snapshot", snapshot.id, "rollback")],
    headline: t("rollback.headline", names),
    returnTo,
  });
}

function removeSnapshot({ fsid, t }: Context, { id, name, clones }: SnapshotRow, returnTo: Focus): void {
  openSheet({
    title: t("removeSnapshot.title", { snapshot: id }),
    text: t("removeSnapshot.text"),
    button: t("button.delete"),
    danger: true,
    checks: known(clones > 0 && { key: "clones", tone: "warn", text: t("check.clones", { count: clones }) }),
    typed: name,
    always: true,
    actions: [command(fsid, "rbd_snapshot", id, "remove")],
    headline: t("removeSnapshot.headline", { snapshot: id }),
    returnTo,
  });
}
