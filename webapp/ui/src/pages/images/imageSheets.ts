import { type Arguments, command, create, type Creation, type Update, update } from "@/api/resources";
import { offered, removeAction, type RowAction } from "@/components/RowMenu";
import {
  asOptions,
  type Check,
  type Focus,
  type FormField,
  openBulk,
  openForm,
  openSheet,
  type Parsed,
  type Sheet,
} from "@/components/sheets";
import { writeBytes } from "@/format/bytes";
import { known, notInUse, OPEN } from "./checks";
import type { ClientRow, Context, ImageRow, UnusedRow } from "./data";
import { mirroringOffers } from "./mirroringSheets";
import { createSchedule } from "./scheduleSheets";
import { namespaceOf, placeOption, refusals } from "./words";

type NewImage = Creation<"rbd_image">;

const FEATURES = ["layering", "exclusive-lock", "object-map", "fast-diff", "deep-flatten", "journaling"];
const DIRECTIONS = ["", "read_", "write_"] as const;
export const QOS = (["limit", "burst"] as const).flatMap((what) =>
  DIRECTIONS.flatMap((direction) => (["iops", "bps"] as const).map((unit) => `${direction}${unit}_${what}` as const)),
);

/** Without those that the server refuses; its page says why. `onRemoved` is for its own page. */
export function imageActions(context: Context, image: ImageRow, onRemoved?: () => void): RowAction[] {
  const { t } = context;
  const allowed = ({ key }: RowAction) =>
    refusals(image, ["copy", "flatten", "remove"].includes(key) ? key : "change").length === 0;
  // Ceph refuses to write to an image that is not primary.
  const isCopy = image.mirroring?.primary === false;
  return offered(context, [
    {
      key: "resize",
      label: t("resize.label"),
      icon: "edit",
      needs: "update",
      when: !isCopy,
      run: (from) => resize(context, image, from),
    },
    {
      key: "snapshot",
      label: t("snapshot.label"),
      icon: "camera",
      needs: "create",
      when: !isCopy,
      run: (from) => createSnapshot(context, image, from),
    },
    {
      key: "schedule",
      label: t("schedule.label"),
      icon: "clock",
      needs: "create",
      run: (from) => createSchedule(context, image, from),
    },
    {
      key: "copy",
      label: t("copy.label"),
      icon: "copy",
      needs: "create",
      run: (from) => createFrom(context, "copy", image.id, image, from),
    },
    { key: "rename", label: t("rename.label"), needs: "update", run: (from) => rename(context, image, from) },
    {
      key: "flatten",
      label: t("flatten.label"),
      needs: "update",
      when: image.parent !== null,
      run: (from) => flatten(context, image.id, from),
    },
    { key: "features", label: t("features.label"), needs: "update", run: (from) => features(context, image, from) },
    { key: "qos", label: t("qos.label"), needs: "update", run: (from) => qos(context, image, from) },
    ...mirroringOffers(context, image),
    removeAction(t("remove.label"), (from) => moveToTrash(context, image, from, onRemoved), { needs: "delete" }),
  ]).filter(allowed);
}

/** Of a new image: where it goes, and its name; then `more`; then how it is stored. */
function newImageFields({ t, namespaces, pools }: Context, ...more: FormField<NewImage>[]): FormField<NewImage>[] {
  const dataPools = pools.filter(
    ({ type, allow_ec_overwrites: overwrites, applications }) =>
      (type === "replicated" || overwrites) && (applications.length === 0 || applications.includes("rbd")),
  );
  return [
    { name: "name", label: t("field.name"), required: true },
    { name: "pool", label: t("field.place"), kind: "select", required: true, options: namespaces.map(placeOption) },
    ...more,
    {
      name: "data_pool",
      label: t("column.dataPool"),
      help: t("field.dataPoolHelp"),
      kind: "select",
      advanced: true,
      options: [{ value: "", label: t("field.samePool") }, ...asOptions(dataPools.map(({ name }) => name ?? ""))],
    },
    {
      name: "object_size",
      label: t("column.objectSize"),
      help: t("field.objectSizeHelp"),
      kind: "bytes",
      advanced: true,
    },
    {
      name: "features",
      label: t("column.features"),
      help: t("field.featuresHelp"),
      kind: "checks",
      advanced: true,
      options: asOptions(FEATURES),
    },
  ];
}

function newImage({ fsid, namespaces }: Context, { pool, features: chosen, ...rest }: NewImage) {
  const place = namespaces.find(({ id }) => id === pool);
  return create(fsid, "rbd_image", {
    pool: place?.pool ?? pool,
    namespace: place?.name || undefined,
    ...rest,
    features: chosen?.length ? chosen : undefined,
  });
}

export function createImage(context: Context, returnTo: Focus = null, place?: string): void {
  const { t, namespaces } = context;
  openForm<NewImage>({
    title: t("create.title"),
    button: t("button.create"),
    fields: newImageFields(context, {
      name: "size",
      label: t("column.size"),
      help: t("field.sizeHelp"),
      kind: "bytes",
      required: true,
    }),
    initial: { pool: (namespaces.find(({ id }) => id === place) ?? namespaces[0])?.id ?? "" },
    action: (parsed) => newImage(context, parsed),
    headline: ({ pool, name }) => t("create.headline", { image: `${pool}/${name}` }),
    returnTo,
  });
}

/** `source` is the id of `image`, or of one of its snapshots. */
export function createFrom(
  context: Context,
  how: "copy" | "clone",
  source: string,
  image: ImageRow,
  returnTo: Focus,
): void {
  const { t } = context;
  openForm<NewImage>({
    title: t(`${how}.title`, { source }),
    text: t(`${how}.text`),
    button: t(`${how}.label`),
    fields: newImageFields(context).map((field) =>
      field.name === "data_pool" ? { ...field, advanced: !image.data_pool } : field,
    ),
    initial: { pool: namespaceOf(image.id), data_pool: (how === "copy" && image.data_pool) || "" },
    checks:
      source === image.id ? known(image.locked && { key: "locked", tone: "warn", text: t("copy.locked") }) : undefined,
    action: (parsed) =>
      newImage(context, {
        ...parsed,
        data_pool: parsed.data_pool || (image.data_pool ? null : undefined),
        ...(how === "copy" ? { copy_of: source } : { clone_of: source }),
      }),
    headline: ({ pool, name }) => t(`${how}.headline`, { source, image: `${pool}/${name}` }),
    returnTo,
  });
}

export function createSnapshot({ fsid, t }: Context, { id }: ImageRow, returnTo: Focus): void {
  openForm<{ name: string }>({
    title: t("snapshot.title", { image: id }),
    text: t("snapshot.text"),
    button: t("button.create"),
    fields: [{ name: "name", label: t("field.name"), required: true }],
    initial: {},
    action: ({ name }) => create(fsid, "rbd_snapshot", { image: id, name }),
    headline: ({ name }) => t("snapshot.headline", { snapshot: `${id}@${name}` }),
    returnTo,
  });
}

function resize(context: Context, image: ImageRow, returnTo: Focus): void {
  const { fsid, t, format, may } = context;
  const { id } = image;
  const present = image.size ?? 0;
  const shrink = (size: number): Sheet => ({
    title: t("shrink.title", { image: id, size: format.bytes(size) }),
    text: t("shrink.text", { lost: format.bytes(present - size) }),
    button: t("shrink.button"),
    danger: true,
    actions: [update(fsid, "rbd_image", id, { size, allow_shrink: true })],
    checks: notInUse(context, id),
    typed: image.name,
    always: true,
    headline: t("resize.headline", { image: id }),
    returnTo,
  });
  openForm<Update<"rbd_image">>({
    title: t("resize.title", { image: id }),
    text: t(may("delete") ? "resize.text" : "resize.onlyLarger", { size: format.bytes(present) }),
    button: t("resize.label"),
    fields: [{ name: "size", label: t("column.size"), help: t("field.sizeHelp"), kind: "bytes", required: true }],
    initial: { size: writeBytes(present) },
    changesOnly: true,
    action: (parsed) => update(fsid, "rbd_image", id, parsed),
    confirm: ({ size }) =>
      Number(size) < present && may("delete") && refusals(image, "shrink").length === 0
        ? shrink(Number(size))
        : undefined,
    headline: () => t("resize.headline", { image: id }),
    returnTo,
  });
}

function rename({ fsid, t }: Context, { id, name }: ImageRow, returnTo: Focus): void {
  openForm<Update<"rbd_image">>({
    title: t("rename.title", { name: id }),
    button: t("rename.label"),
    fields: [{ name: "name", exact: true, label: t("field.name"), required: true }],
    initial: { name },
    changesOnly: true,
    action: (parsed) => update(fsid, "rbd_image", id, parsed),
    headline: () => t("rename.headline", { name: id }),
    returnTo,
  });
}

export function flatten({ fsid, t }: Context, id: string, returnTo: Focus): void {
  openSheet({
    title: t("flatten.title", { image: id }),
    text: t("flatten.text"),
    button: t("flatten.label"),
    actions: [command(fsid, "rbd_image", id, "flatten")],
    headline: t("flatten.headline", { image: id }),
    returnTo,
  });
}

function features({ fsid, t }: Context, { id, features: present }: ImageRow, returnTo: Focus): void {
  // layering cannot be changed, and deep-flatten can only be disabled.
  const free = FEATURES.filter((one) => one !== "layering" && (one !== "deep-flatten" || present.includes(one)));
  openForm<Update<"rbd_image">>({
    title: t("features.title", { image: id }),
    button: t("button.save"),
    fields: [
      {
        name: "features",
        label: t("column.features"),
        help: t("features.help"),
        kind: "checks",
        options: asOptions(free),
      },
    ],
    initial: { features: present.filter((one) => FEATURES.includes(one)).join(" ") },
    changesOnly: true,
    action: (parsed) => update(fsid, "rbd_image", id, parsed),
    headline: () => t("features.headline", { image: id }),
    returnTo,
  });
}

function qos({ fsid, t }: Context, { id, qos: present }: ImageRow, returnTo: Focus): void {
  const written = (name: string, value: number) => (name.includes("bps") && writeBytes(value)) || String(value);
  const limits = (changed: Parsed, value: (name: string) => number | null) =>
    update(fsid, "rbd_image", id, { qos: Object.fromEntries(Object.keys(changed).map((name) => [name, value(name)])) });
  openForm({
    title: t("qos.title", { image: id }),
    text: t("qos.text"),
    button: t("button.save"),
    fields: QOS.map((name, at) => ({
      name,
      label: t(`qos.name.${name}`),
      kind: name.includes("bps") ? "bytes" : "integer",
      min: 0,
      whenEmpty: "",
      advanced: at >= 2 && present[name] === undefined,
    })),
    initial: Object.fromEntries(Object.entries(present).map(([name, value]) => [name, written(name, value)])),
    changesOnly: true,
    action: (parsed) => limits(parsed, (name) => (parsed[name] === "" ? null : Number(parsed[name]))),
    headline: () => t("qos.headline", { image: id }),
    undo: (parsed) => ({
      headline: t("qos.undo", { image: id }),
      action: limits(parsed, (name) => present[name] ?? null),
    }),
    returnTo,
  });
}

/** Without `key`, it adds one. */
export function setMetadata(
  { fsid, t }: Context,
  { id, metadata }: ImageRow,
  key: string | null,
  returnTo: Focus,
): void {
  openForm<{ key?: string; value: string }>({
    title: key === null ? t("metadata.addTitle", { image: id }) : t("metadata.editTitle", { key }),
    button: t("button.save"),
    fields: [
      { name: "key", label: t("metadata.key"), required: true, when: () => key === null },
      { name: "value", label: t("metadata.value"), kind: "area", required: true },
    ],
    initial: { value: key === null ? "" : (metadata[key] ?? "") },
    action: (parsed) => update(fsid, "rbd_image", id, { metadata: { [key ?? String(parsed.key)]: parsed.value } }),
    headline: () => t("metadata.headline", { image: id }),
    returnTo,
  });
}

export function removeMetadata({ fsid, t }: Context, { id }: ImageRow, key: string, returnTo: Focus): void {
  openSheet({
    title: t("metadata.removeTitle", { key, image: id }),
    button: t("button.delete"),
    danger: true,
    actions: [update(fsid, "rbd_image", id, { metadata: { [key]: null } })],
    headline: t("metadata.headline", { image: id }),
    returnTo,
  });
}

function trashWarnings({ t }: Context, { clones, mirroring }: UnusedRow): Check[] {
  const warnings: Check[] = [];
  if (clones > 0) warnings.push({ key: "clones", tone: "warn", text: t("check.clones", { count: clones }) });
  if (mirroring) warnings.push({ key: "mirrored", tone: "err", text: t("remove.mirrored") });
  return warnings;
}

export function bulkActions(context: Context, images: ImageRow[]): RowAction[] {
  const { t, fsid } = context;
  const count = images.length;
  const snapshot = (returnTo: Focus) =>
    openBulk({
      title: t("snapshot.many", { count }),
      text: t("snapshot.manyText"),
      button: t("button.create"),
      input: t("field.name"),
      items: images.map((image) => ({
        name: image.id,
        refusal: refusals(image, "change")[0],
        action: (name) => create(fsid, "rbd_snapshot", { image: image.id, name }),
      })),
      returnTo,
    });
  const trash = (returnTo: Focus) =>
    openBulk({
      title: t("remove.many", { count }),
      text: t("remove.manyText"),
      button: t("remove.label"),
      danger: true,
      items: images.map((image) => ({
        name: image.id,
        refusal: refusals(image, "remove")[0],
        checks: async (signal) =>
          (await notInUse(context, image.id, trashWarnings(context, image))(signal)).map((check) =>
            check.key === OPEN ? { ...check, text: t("check.open") } : check,
          ),
        action: () => command(fsid, "rbd_image", image.id, "remove"),
      })),
      returnTo,
    });
  return offered(context, [
    { key: "snapshot", label: t("snapshot.label"), icon: "camera", needs: "create", run: snapshot },
    { key: "remove", label: t("remove.label"), icon: "trash", needs: "delete", run: trash },
  ]);
}

export function moveToTrash(context: Context, image: UnusedRow, returnTo: Focus, onSent?: () => void): void {
  const { fsid, t, may } = context;
  const { id } = image;
  const restore = command(fsid, "rbd_trash", `${namespaceOf(id)}/${image.image_id}`, "restore");
  openForm<Arguments<"rbd_image", "remove">>({
    title: t("remove.title", { image: id }),
    text: t("remove.text"),
    button: t("remove.label"),
    danger: true,
    fields: [
      { name: "keep_days", label: t("remove.keepDays"), help: t("remove.keepDaysHelp"), kind: "integer", min: 0 },
      { name: "skip_trash", label: t("remove.skipTrash"), help: t("remove.skipTrashHelp"), kind: "switch" },
    ],
    initial: { skip_trash: false },
    checks: notInUse(context, id, trashWarnings(context, image)),
    typed: image.name,
    action: ({ skip_trash: skipsTrash, ...parsed }) =>
      command(fsid, "rbd_image", id, "remove", skipsTrash ? { ...parsed, skip_trash: true } : parsed),
    confirm: (parsed) =>
      parsed.skip_trash
        ? {
            title: t("remove.forGoodTitle", { image: id }),
            text: t("remove.forGoodText"),
            button: t("button.delete"),
            danger: true,
            checks: notInUse(context, id, trashWarnings(context, image)),
            typed: image.name,
            always: true,
            actions: [command(fsid, "rbd_image", id, "remove", parsed)],
            headline: t("remove.forGoodHeadline", { image: id }),
            onSent,
            returnTo,
          }
        : undefined,
    headline: () => t("remove.headline", { image: id }),
    undo: () => (may("update") ? { headline: t("restore.headline", { image: id }), action: restore } : undefined),
    onSent,
    returnTo,
  });
}

export function blocklist(context: Context, image: ImageRow, { address, watching }: ClientRow, returnTo: Focus): void {
  const { fsid, t } = context;
  openSheet({
    title: t("blocklist.title", { address }),
    text: t("blocklist.text"),
    button: t("blocklist.label"),
    danger: true,
    checks: known(
      watching
        ? { key: "alive", tone: "err", text: t("blocklist.alive") }
        : { key: "silent", tone: "ok", text: t("blocklist.silent") },
    ),
    typed: image.name,
    actions: [command(fsid, "rbd_image", image.id, "blocklist", { address })],
    headline: t("blocklist.headline", { address }),
    returnTo,
  });
}
