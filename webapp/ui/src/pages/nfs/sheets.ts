import { createElement, useMemo } from "react";
import { useTranslation } from "react-i18next";
import { action } from "@/api/action";
import { api } from "@/api/client";
import type { Creation, Update } from "@/api/resources";
import type { Page } from "@/api/types";
import { type Focus, type FormField, type FormValues, openBulk, openForm, openSheet } from "@/components/sheets";
import type { ClusterRow, ExportRow } from "./data";
import { Rules } from "./Rules";

type Access = Pick<Update<"nfs_export">, "clients" | "squash" | "read_only">;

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
    const clients: FormField<{ clients?: string[] }> = {
      name: "clients",
      label: t("column.clients"),
      kind: "words",
      required: true,
      help: t("field.clientsHelp"),
      placeholder: "10.0.0.0/24, 10.0.1.5",
    };
    const squashing = SQUASH.map((value) => ({ value, label: t(`squash.${value}`) }));
    const squash: FormField<Pick<Access, "squash">> = {
      name: "squash",
      label: t("column.squash"),
      kind: "select",
      help: t("field.squashHelp"),
      options: squashing,
    };
    const readOnly: FormField<Pick<Access, "read_only">> = {
      name: "read_only",
      label: t("access.readOnly"),
      kind: "switch",
    };
    const access = [clients, squash, readOnly];

    const create = async (clusters: ClusterRow[], returnTo: Focus) => {
      const [subvolume, filesystem] = await Promise.all([idsOf(fsid, "subvolume"), idsOf(fsid, "filesystem")]);
      const suggestions = { subvolume, filesystem, bucket: [] };
      const of = (kind: string) => (values: FormValues) => values["source"] === kind;
      openForm<Creation<"nfs_export"> & { source: string }>({
        title: t("create.title"),
        button: t("create.button"),
        fields: [
          { name: "pseudo_path", label: t("column.pseudoPath"), help: t("field.pseudoPathHelp"), required: true },
          {
            name: "nfs_cluster",
            label: t("column.cluster"),
            kind: "select",
            options: clusters.map(({ id }) => ({ value: id, label: id })),
          },
          {
            name: "source",
            label: t("column.source"),
            kind: "select",
            options: SOURCES.map((value) => ({ value, label: t(`source.${value}`) })),
          },
          ...SOURCES.map((name) => ({
            name,
            exact: true,
            label: t(`field.${name}`),
            required: true,
            suggestions: suggestions[name],
            when: of(name),
          })),
          { name: "path", exact: true, label: t("field.path"), required: true, when: of("filesystem") },
          ...access,
        ],
        initial: {
          nfs_cluster: clusters[0]?.id ?? "",
          source: subvolume.length > 0 ? "subvolume" : "filesystem",
          filesystem: filesystem[0] ?? "",
          path: "/",
          squash: "root",
          read_only: false,
        },
        action: ({ source: _source, ...body }) =>
          action("post", "/api/v2/cluster/{fsid}/nfs_export", { params: { fsid }, body: body }),
        headline: ({ pseudo_path: name }) => t("create.headline", { name }),
        returnTo,
      });
    };

    const patch = ({ id }: ExportRow, body: Update<"nfs_export">) =>
      action("patch", "/api/v2/cluster/{fsid}/nfs_export/{id}", { params: { fsid, id }, body });
    const changing = (row: ExportRow, returnTo: Focus, note?: string) => ({
      title: t("edit.title", { name: row.pseudo_path }),
      text: createElement(Rules, { row, note: [note, row.s3_user && t("edit.restarts")].filter(Boolean).join(" ") }),
      button: t("edit.button"),
      changesOnly: true,
      headline: () => t("edit.headline", { name: row.pseudo_path }),
      returnTo,
    });

    const edit = (row: ExportRow, returnTo: Focus) =>
      openForm<Access>({
        ...changing(row, returnTo),
        fields: access,
        initial: { clients: row.clients.join(", ") || "*", squash: row.squash, read_only: row.read_only },
        action: (body) => patch(row, body),
      });

    /** The row's own fields can be wider than any of its rules, so neither form starts from them. */
    const adjust = (row: ExportRow, returnTo: Focus) => {
      const keep = { value: "", label: t("rules.each") };
      const other = { value: "other", label: t(row.read_only ? "access.readWrite" : "access.readOnly") };
      openForm<Pick<Access, "squash"> & { read_only?: string }>({
        ...changing(row, returnTo, t("edit.custom")),
        fields: [
          { name: "read_only", label: t("column.access"), kind: "select", options: [keep, other] },
          { ...squash, options: [keep, ...squashing.filter(({ value }) => value !== row.squash)] },
        ],
        initial: { read_only: "", squash: "" },
        action: ({ read_only: chosen, ...body }) => patch(row, chosen ? { ...body, read_only: !row.read_only } : body),
      });
    };

    const replace = (row: ExportRow, returnTo: Focus) =>
      openForm<Access>({
        ...changing(row, returnTo, t("replace.text")),
        title: t("replace.title", { name: row.pseudo_path }),
        fields: access,
        initial: { clients: "", squash: "all", read_only: true },
        action: (parsed, values) =>
          patch(row, {
            squash: SQUASH.find((one) => one === values.squash),
            read_only: values.read_only === true,
            clients: parsed.clients,
            custom_rules: false,
          }),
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

    const removeAll = (rows: ExportRow[], returnTo: Focus) =>
      openBulk({
        title: t("remove.many", { count: rows.length }),
        text: t("remove.manyText"),
        button: t("remove.button"),
        danger: true,
        items: rows.map(({ id, pseudo_path: path, nfs_cluster: cluster }) => ({
          name: `${cluster}:${path}`,
          action: () => action("delete", "/api/v2/cluster/{fsid}/nfs_export/{id}", { params: { fsid, id } }),
        })),
        returnTo,
      });

    return { create, edit, adjust, replace, remove, removeAll };
  }, [fsid, t]);
}
