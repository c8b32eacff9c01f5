import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { type Action, action } from "@/api/action";
import { api } from "@/api/client";
import type { Page } from "@/api/types";
import { type Check, type FormField, type FormValues, openForm, openSheet } from "@/components/sheets";
import type { ClusterRow, ExportRow } from "./data";

type Focus = HTMLElement | null;

const SOURCES = ["subvolume", "filesystem", "bucket"] as const;
const SQUASH = ["none", "root", "root_id", "all"] as const;
const SUGGESTED = 200;

/** Only suggestions: a role may lack the right to read them, and they must not delay the form. */
async function idsOf(fsid: string, resource: (typeof SOURCES)[number]): Promise<string[]> {
  const call = api.GET as (path: string, init: object) => Promise<{ data?: Page<{ id: string }> }>;
  const init = { params: { query: { fields: "id", limit: SUGGESTED } }, signal: AbortSignal.timeout(1500) };
  const found = await call(`/api/v2/cluster/${fsid}/${resource}`, init).catch(() => null);
  return found?.data?.results.map(({ id }) => id) ?? [];
}

export function useNfsSheets(fsid: string) {
  const { t } = useTranslation("nfs");
  return useMemo(() => {
    const access: FormField[] = [
      { name: "clients", label: t("column.clients"), kind: "words", help: t("field.clientsHelp"), placeholder: "10.0.0.0/24, 10.0.1.5" },
      { name: "squash", label: t("column.squash"), kind: "select", help: t("field.squashHelp"), options: SQUASH.map((value) => ({ value, label: t(`squash.${value}`) })) },
      { name: "read_only", label: t("access.readOnly"), kind: "switch" },
    ];
    const whoMay = async ([change]: readonly Action[]): Promise<Check[]> => {
      const { clients } = change!.body as Pick<ExportRow, "clients">;
      return [clients.length > 0 ? { key: "who", tone: "ok", text: t("check.named") } : { key: "who", tone: "warn", text: t("check.everybody") }];
    };

    const create = async (clusters: ClusterRow[], returnTo: Focus) => {
      const [subvolume, filesystem] = await Promise.all([idsOf(fsid, "subvolume"), idsOf(fsid, "filesystem")]);
      const suggestions = { subvolume, filesystem, bucket: [] };
      const of = (kind: string) => (values: FormValues) => values["source"] === kind;
      openForm({
        title: t("create.title"),
        button: t("create.button"),
        fields: [
          { name: "pseudo_path", label: t("column.pseudoPath"), help: t("field.pseudoPathHelp"), required: true },
          { name: "nfs_cluster", label: t("column.cluster"), kind: "select", options: clusters.map(({ id }) => ({ value: id, label: id })) },
          { name: "source", label: t("column.source"), kind: "select", options: SOURCES.map((value) => ({ value, label: t(`source.${value}`) })) },
          ...SOURCES.map((name) => ({ name, label: t(`field.${name}`), required: true, suggestions: suggestions[name], when: of(name) })),
          { name: "path", label: t("field.path"), required: true, when: of("filesystem") },
          ...access,
        ],
        initial: { nfs_cluster: clusters[0]?.id ?? "", source: subvolume.length > 0 ? "subvolume" : "filesystem", filesystem: filesystem[0] ?? "", path: "/", squash: "none", read_only: false },
        action: ({ source: _source, ...body }) => action("post", "/api/v2/cluster/{fsid}/nfs_export", { params: { fsid }, body: body as never }),
        dryRun: whoMay,
        headline: ({ pseudo_path: name }) => t("create.headline", { name }),
        returnTo,
      });
    };

    const edit = ({ id, pseudo_path: name, ...row }: ExportRow, returnTo: Focus) =>
      openForm({
        title: t("edit.title", { name }),
        text: [row.custom_rules && t("edit.custom"), row.s3_user && t("edit.restarts")].filter(Boolean).join(" "),
        button: t("edit.button"),
        fields: access,
        initial: { clients: row.clients.join(", "), squash: row.squash, read_only: row.read_only },
        action: (body) => action("patch", "/api/v2/cluster/{fsid}/nfs_export/{id}", { params: { fsid, id }, body }),
        dryRun: whoMay,
        headline: () => t("edit.headline", { name }),
        returnTo,
      });

    const remove = ({ id, pseudo_path: name }: ExportRow, returnTo: Focus) =>
      openSheet({
        title: t("remove.title", { name }),
        text: t("remove.text"),
        button: t("remove.button"),
        danger: true,
        actions: [action("delete", "/api/v2/cluster/{fsid}/nfs_export/{id}", { params: { fsid, id } })],
        returnTo,
      });

    return { create, edit, remove };
  }, [fsid, t]);
}
