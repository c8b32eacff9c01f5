import type { TFunction } from "i18next";
import { action } from "@/api/action";
import { keys } from "@/api/keys";
import type { ClusterRow } from "@/api/types";
import type { RowAction } from "@/components/RowMenu";
import { openForm, openSheet } from "@/components/sheets";

type T = TFunction<"clusters">;

/** An external cluster spec holds nothing but the name. Version 0: it never replaces another cluster's spec. */
export function giveName({ id: fsid }: ClusterRow, t: T): RowAction {
  return {
    key: "name",
    label: t("name.action"),
    icon: "edit",
    run: (returnTo) =>
      openForm({
        title: t("name.title", { id: fsid.slice(0, 8) }),
        text: t("name.text"),
        button: t("name.button"),
        fields: [{ name: "name", label: t("name.label"), help: t("name.help"), required: true }],
        initial: { name: "" },
        action: ({ name }) =>
          action("put", "/api/v2/cluster_spec/{id}", {
            params: { id: String(name) },
            body: { document: `fsid: ${fsid}\nexternal: true\n`, version: 0 },
            refresh: [keys.clusters(), keys.declared()],
          }),
        headline: ({ name }) => t("name.headline", { name }),
        returnTo,
      }),
  };
}

export function forget({ id, name }: ClusterRow, t: T): RowAction {
  return {
    key: "forget",
    label: t("forget"),
    icon: "trash",
    danger: true,
    run: (returnTo) =>
      openSheet({
        actions: [action("delete", "/api/v2/cluster/{id}", { params: { id }, refresh: [keys.clusters()] })],
        title: t("forgetTitle", { name }),
        text: t("forgetText"),
        button: t("forgetButton"),
        danger: true,
        typed: name,
        always: true,
        returnTo,
      }),
  };
}
