import { api } from "@/api/client";
import { command, create, type Creation, type Update, update } from "@/api/resources";
import { askToDelete, type Deletable, deletionItem } from "@/components/deletion";
import { editAction, offered, removeAction, type RowAction } from "@/components/RowMenu";
import { type Focus, type FormField, type FormValues, openBulk, openForm } from "@/components/sheets";
import { writeBytes } from "@/format/bytes";
import { type BucketRow, type Context, s3Queries } from "./data";

export type Document = "policy" | "lifecycle";

const MODES = ["none", "governance", "compliance"] as const;
/** `days` is not shown with the mode "none". */
type Retention = { mode: (typeof MODES)[number]; days: number };
const EXAMPLES: Record<Document, (name: string) => object> = {
  policy: (name) => ({
    Version: "2012-10-17",
    Statement: [
      {
        Effect: "Allow",
        Principal: { AWS: ["arn:aws:iam:::user/ann"] },
        Action: ["s3:GetObject"],
        Resource: [`arn:aws:s3:::${name}/*`],
      },
    ],
  }),
  lifecycle: () => ({
    Rules: [{ ID: "old-logs", Status: "Enabled", Filter: { Prefix: "logs/" }, Expiration: { Days: 30 } }],
  }),
};

async function ownerField({ t, fsid, client }: Context): Promise<FormField<{ owner: string }>> {
  const users = await client.fetchQuery({ ...s3Queries.users(fsid), retry: false }).catch(() => null);
  const suggestions = users?.data.filter((user) => !user.protected).map(({ id }) => id);
  return {
    name: "owner",
    exact: true,
    label: t("column.owner"),
    help: t("field.ownerHelp"),
    required: true,
    suggestions,
  };
}

export async function createBucket(context: Context, returnTo: Focus, owner = ""): Promise<void> {
  const { t, fsid } = context;
  openForm<Creation<"bucket">>({
    title: t("create.title"),
    button: t("create.button"),
    fields: [
      { name: "name", label: t("column.name"), help: t("field.nameHelp"), required: true },
      await ownerField(context),
      ...quotaFields(context, ""),
      {
        name: "versioning",
        label: t("column.versioning"),
        help: t("field.versioningHelp"),
        kind: "switch",
        when: (values) => !values["object_lock"],
      },
      { name: "object_lock", label: t("column.lock"), help: t("field.lockHelp"), kind: "switch" },
    ],
    initial: { owner, versioning: false, object_lock: false },
    action: (body) => create(fsid, "bucket", body),
    headline: ({ name }) => t("create.headline", { name }),
    returnTo,
  });
}

async function edit(context: Context, bucket: BucketRow, returnTo: Focus): Promise<void> {
  const { t } = context;
  const name = bucket.id;
  openForm<Update<"bucket">>({
    title: t("edit.title", { name }),
    button: t("edit.button"),
    fields: [
      ...quotaFields(context, ""),
      { ...(await ownerField(context)), help: t("field.newOwnerHelp") },
      {
        name: "versioning",
        label: t("column.versioning"),
        help: t("field.versioningHelp"),
        kind: "switch",
        when: () => !bucket.object_lock,
      },
    ],
    initial: {
      owner: bucket.owner ?? "",
      versioning: bucket.versioning === true,
      ...quotaValues(bucket.quota_bytes, bucket.quota_objects),
    },
    changesOnly: true,
    action: (body) => update(context.fsid, "bucket", name, body),
    headline: () => t("edit.headline", { name }),
    returnTo,
  });
}

function editRetention(context: Context, { id: name, retention }: BucketRow, returnTo: Focus): void {
  const { t } = context;
  const [title, button, headline] = [t("retention.title", { name }), t("edit.button"), t("edit.headline", { name })];
  const set = ({ mode, days }: Retention) =>
    update(context.fsid, "bucket", name, { retention: mode === "none" ? null : { mode, days } });
  openForm<Retention>({
    title,
    text: t("retention.text"),
    button,
    fields: [
      {
        name: "mode",
        label: t("retention.mode"),
        kind: "select",
        options: MODES.map((value) => ({ value, label: t(`retention.${value}`) })),
      },
      {
        name: "days",
        label: t("retention.days"),
        kind: "integer",
        required: true,
        when: ({ mode }) => mode !== "none",
      },
    ],
    initial: { mode: retention?.mode ?? "none", days: String(retention?.days ?? "") },
    action: set,
    confirm: (parsed) =>
      parsed["mode"] === "compliance"
        ? {
            title,
            text: t("retention.final", { count: Number(parsed["days"]) }),
            button,
            headline,
            danger: true,
            typed: name,
            always: true,
            actions: [set(parsed)],
            returnTo,
          }
        : undefined,
    headline: () => headline,
    returnTo,
  });
}

/** Indented; empty if there is none. */
export function documentText(bucket: BucketRow, kind: Document): string {
  const value = bucket[kind];
  try {
    return value ? JSON.stringify(typeof value === "string" ? JSON.parse(value) : value, null, 2) : "";
  } catch {
    return String(value); // The gateway also accepts policies with comments.
  }
}

/** The server parses the text, so that its error names the place. */
export function editDocument(context: Context, bucket: BucketRow, kind: Document, returnTo: Focus): void {
  const { t } = context;
  const name = bucket.id;
  const documentOf = (values: FormValues) => String(values[kind]).trim() || null;
  openForm({
    title: t(`${kind}.editTitle`, { name }),
    text: t(`${kind}.text`),
    button: t("edit.button"),
    danger: kind === "lifecycle",
    fields: [
      {
        name: kind,
        label: t(`${kind}.title`),
        help: t("field.documentHelp"),
        kind: "code",
        whenEmpty: "",
        placeholder: JSON.stringify(EXAMPLES[kind](bucket.name)),
      },
    ],
    initial: { [kind]: documentText(bucket, kind) },
    changesOnly: true,
    action: (_parsed, values) =>
      update(
        context.fsid,
        "bucket",
        name,
        kind === "policy" ? { policy: documentOf(values) } : { lifecycle: documentOf(values) },
      ),
    headline: () => t("edit.headline", { name }),
    returnTo,
  });
}

function abortUploads({ t, fsid }: Context, name: string, returnTo: Focus): void {
  openForm<{ hours: number }>({
    title: t("abort.title", { name }),
    text: t("abort.text"),
    button: t("abort.button"),
    danger: true,
    fields: [
      { name: "hours", label: t("abort.hours"), help: t("abort.hoursHelp"), kind: "integer", min: 0, required: true },
    ],
    initial: { hours: "24" },
    action: ({ hours }) => command(fsid, "bucket", name, "abort_uploads", { older_than: hours * 3600 }),
    headline: () => t("abort.title", { name }),
    returnTo,
  });
}

function deletionOf(fsid: string, id: string): Deletable {
  return {
    read: async () =>
      (await api.GET("/api/v2/cluster/{fsid}/bucket/{id}/deletion", { params: { path: { fsid, id } } })).data!,
    remove: (body) => command(fsid, "bucket", id, "remove", body),
  };
}

function removeBucket({ t, fsid }: Context, id: string, returnTo: Focus, onSent?: () => void): Promise<void> {
  return askToDelete({
    title: t("remove.title", { name: id }),
    text: t("remove.text"),
    button: t("remove.button"),
    ...deletionOf(fsid, id),
    returnTo,
    onSent,
  });
}

export function bucketActions(context: Context, bucket: BucketRow, leave?: () => void): RowAction[] {
  const { t, can } = context;
  const changeable = can("s3", "update") && !!bucket.measured_at;
  return offered(context, [
    editAction(t("edit.menu"), (from) => void edit(context, bucket, from), { when: changeable }),
    {
      key: "retention",
      label: t("retention.menu"),
      icon: "lock",
      when: changeable && !!bucket.object_lock,
      run: (from) => editRetention(context, bucket, from),
    },
    {
      key: "abort",
      label: t("abort.menu"),
      icon: "trash",
      needs: "delete",
      when: !!bucket.uploads,
      run: (from) => abortUploads(context, bucket.id, from),
    },
    removeAction(t("remove.button"), (from) => void removeBucket(context, bucket.id, from, leave), { needs: "delete" }),
  ]);
}

export function quotaFields<P extends "" | "bucket_">(
  { t }: Context,
  prefix: P,
): (FormField & { name: `${P}quota_${"bytes" | "objects"}`; kind: "bytes" | "integer" })[] {
  const common = { whenEmpty: 0, placeholder: t("quota.none"), advanced: prefix !== "" };
  return [
    { name: `${prefix}quota_bytes`, label: t(prefix ? "quota.bytesOfEach" : "quota.bytes"), kind: "bytes", ...common },
    {
      name: `${prefix}quota_objects`,
      label: t(prefix ? "quota.objectsOfEach" : "quota.objects"),
      kind: "integer",
      min: 0,
      ...common,
    },
  ];
}

export function quotaValues(bytes?: number | null, objects?: number | null, prefix = "") {
  return { [`${prefix}quota_bytes`]: writeBytes(bytes ?? 0), [`${prefix}quota_objects`]: String(objects || "") };
}

export function bulkActions(context: Context, buckets: BucketRow[]): RowAction[] {
  const { t, fsid } = context;
  const run = (returnTo: Focus) =>
    openBulk({
      title: t("remove.many", { count: buckets.length }),
      text: t("remove.manyText"),
      button: t("remove.button"),
      danger: true,
      items: buckets.map(({ id }) => deletionItem(id, deletionOf(fsid, id))),
      returnTo,
    });
  return offered(context, [{ key: "remove", label: t("remove.button"), icon: "trash", needs: "delete", run }]);
}
