import { action } from "@/api/action";
import { api } from "@/api/client";
import { askToDelete, type Deletion } from "@/components/deletion";
import type { RowAction } from "@/components/RowMenu";
import { type FormField, openForm, type Parsed } from "@/components/sheets";
import { type Context, type Focus, offered, quotaFields, quotaValues } from "./context";
import { type BucketRow, s3Queries } from "./data";

export type Document = "policy" | "lifecycle";

const MODES = ["none", "governance", "compliance"] as const;
const EXAMPLES: Record<Document, (name: string) => object> = {
  policy: (name) => ({
    Version: "2012-10-17",
    Statement: [{ Effect: "Allow", Principal: { AWS: ["arn:aws:iam:::user/ann"] }, Action: ["s3:GetObject"], Resource: [`arn:aws:s3:::${name}/*`] }],
  }),
  lifecycle: () => ({ Rules: [{ ID: "old-logs", Status: "Enabled", Filter: { Prefix: "logs/" }, Expiration: { Days: 30 } }] }),
};

function change({ fsid }: Context, id: string, body: object) {
  return action("patch", "/api/v2/cluster/{fsid}/bucket/{id}", { params: { fsid, id }, body });
}

async function ownerField({ t, fsid, client }: Context): Promise<FormField> {
  const users = await client.fetchQuery({ ...s3Queries.users(fsid), retry: false }).catch(() => null);
  const suggestions = users?.data.filter((user) => !user.protected).map(({ id }) => id);
  return { name: "owner", label: t("column.owner"), help: t("field.ownerHelp"), required: true, suggestions };
}

export async function createBucket(context: Context, returnTo: Focus, owner = ""): Promise<void> {
  const { t, fsid } = context;
  openForm({
    title: t("create.title"),
    button: t("create.button"),
    fields: [
      { name: "name", label: t("column.name"), help: t("field.nameHelp"), required: true },
      await ownerField(context),
      ...quotaFields(context),
      { name: "versioning", label: t("column.versioning"), help: t("field.versioningHelp"), kind: "switch", when: (values) => !values["object_lock"] },
      { name: "object_lock", label: t("column.lock"), help: t("field.lockHelp"), kind: "switch" },
    ],
    initial: { owner, versioning: false, object_lock: false },
    action: (body) => action("post", "/api/v2/cluster/{fsid}/bucket", { params: { fsid }, body: body as never }),
    headline: ({ name }) => t("create.headline", { name }),
    returnTo,
  });
}

async function edit(context: Context, bucket: BucketRow, returnTo: Focus): Promise<void> {
  const { t } = context;
  const name = bucket.id;
  openForm({
    title: t("edit.title", { name }),
    button: t("edit.button"),
    fields: [
      ...quotaFields(context),
      await ownerField(context),
      { name: "versioning", label: t("column.versioning"), help: t("field.versioningHelp"), kind: "switch", when: () => !bucket.object_lock },
    ],
    initial: { owner: bucket.owner ?? "", versioning: bucket.versioning === true, ...quotaValues(bucket.quota_bytes, bucket.quota_objects) },
    changesOnly: true,
    action: (body) => change(context, name, body),
    headline: () => t("edit.headline", { name }),
    returnTo,
  });
}

function editRetention(context: Context, { id: name, retention }: BucketRow, returnTo: Focus): void {
  const { t } = context;
  const [title, button, headline] = [t("retention.title", { name }), t("edit.button"), t("edit.headline", { name })];
  const set = ({ mode, days }: Parsed) => change(context, name, { retention: mode === "none" ? null : { mode, days } });
  openForm({
    title,
    text: t("retention.text"),
    button,
    fields: [
      { name: "mode", label: t("retention.mode"), kind: "select", options: MODES.map((value) => ({ value, label: t(`retention.${value}`) })) },
      { name: "days", label: t("retention.days"), kind: "integer", required: true, when: ({ mode }) => mode !== "none" },
    ],
    initial: { mode: retention?.mode ?? "none", days: String(retention?.days ?? "") },
    action: set,
    confirm: (parsed) =>
      parsed["mode"] === "compliance"
        ? { title, text: t("retention.final", { count: Number(parsed["days"]) }), button, headline, danger: true, typed: name, always: true, actions: [set(parsed)], returnTo }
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
  openForm({
    title: t(`${kind}.editTitle`, { name }),
    text: t(`${kind}.text`),
    button: t("edit.button"),
    danger: kind === "lifecycle",
    fields: [{ name: kind, label: t(`${kind}.title`), help: t("field.documentHelp"), kind: "area", whenEmpty: "", placeholder: JSON.stringify(EXAMPLES[kind](bucket.name)) }],
    initial: { [kind]: documentText(bucket, kind) },
    changesOnly: true,
    action: (_parsed, values) => change(context, name, { [kind]: String(values[kind]).trim() || null }),
    headline: () => t("edit.headline", { name }),
    returnTo,
  });
}

function remove({ t, common, fsid, format }: Context, id: string, returnTo: Focus, onSent?: () => void): Promise<void> {
  return askToDelete({
    title: t("remove.title", { name: id }),
    text: t("remove.text"),
    button: t("remove.button"),
    read: async () => (await api.GET("/api/v2/cluster/{fsid}/bucket/{id}/deletion", { params: { path: { fsid, id } } })).data as Deletion,
    remove: (body) => action("post", "/api/v2/cluster/{fsid}/bucket/{id}/command/{command}", { params: { fsid, id, command: "remove" }, body }),
    t: common,
    bytes: format.bytes,
    returnTo,
    onSent,
  });
}

export function bucketActions(context: Context, bucket: BucketRow, leave?: () => void): RowAction[] {
  const { t, can } = context;
  const update = can("s3", "update") && !!bucket.measured_at;
  return offered([
    [update, { key: "edit", label: t("edit.menu"), icon: "edit", run: (from) => void edit(context, bucket, from) }],
    [update && !!bucket.object_lock, { key: "retention", label: t("retention.menu"), icon: "lock", run: (from) => editRetention(context, bucket, from) }],
    [can("s3", "delete"), { key: "remove", label: t("remove.button"), icon: "trash", danger: true, run: (from) => void remove(context, bucket.id, from, leave) }],
  ]);
}
