import type { TFunction } from "i18next";
import { action } from "@/api/action";
import { api } from "@/api/client";
import { keys } from "@/api/keys";
import type { ClusterRow } from "@/api/types";
import { type Focus, type FormField, openForm, openSheet } from "@/components/sheets";
import type { Declared } from "./data";
import { Review } from "./review";

type T = TFunction<"declared">;

const refresh = [keys.declared()];
const EXAMPLE = "hosts: [n1, n2, n3]\nmon:\n  count: 3\nosds:\n  - data_devices:\n      all: true\n";

function nameField(t: T, taken: readonly string[]): FormField<{ name: string }> {
  return { name: "name", label: t("name"), help: t("nameHelp"), required: true, taken };
}

/** A new cluster spec, whose name must not be `taken`, or the next version of one. */
export function edit(row: Declared | undefined, t: T, returnTo: Focus, taken: readonly string[] = []): void {
  let id = row?.id ?? "";
  const review = new Review(t);
  openForm<{ name?: string; document: string }>({
    title: row ? t("edit.title", { name: row.id }) : t("declare"),
    text: t("edit.text"),
    button: t("edit.apply"),
    fields: [
      ...(row ? [] : [nameField(t, taken)]),
      { name: "document", label: t("document"), kind: "code", required: true },
    ],
    initial: { name: id, document: row?.text ?? EXAMPLE },
    action: ({ name, document }) => {
      id = row?.id ?? String(name);
      const params = { id };
      return review.action(
        action("put", "/api/v2/cluster_spec/{id}", { params, body: { document, version: row?.version ?? 0 }, refresh }),
      );
    },
    headline: () => t("edit.headline", { name: id }),
    dryRun: ([first], signal) => {
      const body = first!.body as { document: string; version: number };
      return review.show(api.POST("/api/v2/cluster_spec/{id}/plan", { params: { path: { id } }, body, signal }));
    },
    typed: row?.id ?? "create",
    desiredState: true,
    returnTo,
  });
}

export function adopt(clusters: ClusterRow[], t: T, returnTo: Focus, taken: readonly string[]): void {
  const options = clusters.map(({ id, name }) => ({ value: id, label: `${name} ${id.slice(0, 8)}` }));
  openForm({
    title: t("adopt.title"),
    text: t("adopt.text"),
    button: t("adopt.button"),
    fields: [
      nameField(t, taken),
      { name: "fsid", label: t("adopt.cluster"), kind: "select", options, required: true },
      { name: "storage", label: t("adopt.storage"), help: t("adopt.storageHelp"), kind: "switch" },
    ],
    initial: { name: "", fsid: clusters[0]?.id ?? "", storage: false },
    action: ({ name, fsid, storage }) =>
      action("post", "/api/v2/cluster_spec/{id}/adopt", {
        params: { id: String(name) },
        body: { fsid: String(fsid), ...(storage === true && { storage }) },
        refresh,
      }),
    headline: ({ name }) => t("edit.headline", { name }),
    returnTo,
  });
}

export function revert({ id }: Declared, version: number, t: T, returnTo: Focus): void {
  const review = new Review(t);
  openSheet({
    actions: [
      review.action(action("post", "/api/v2/cluster_spec/{id}/revert", { params: { id }, body: { version }, refresh })),
    ],
    title: t("history.back", { version }),
    button: t("edit.apply"),
    checks: (signal) =>
      review.show(
        api.POST("/api/v2/cluster_spec/{id}/plan_revert", { params: { path: { id } }, body: { version }, signal }),
      ),
    typed: id,
    desiredState: true,
    returnTo,
  });
}

export function end({ id }: Declared, how: "release" | "destroy", t: T, returnTo: Focus): void {
  const destroys = how === "destroy";
  openSheet({
    actions: [
      destroys
        ? action("post", "/api/v2/cluster_spec/{id}/purge", { params: { id }, body: { confirm: id }, refresh })
        : action("post", "/api/v2/cluster_spec/{id}/release", { params: { id }, body: {}, refresh }),
    ],
    title: t(`${how}.title`, { name: id }),
    text: t(`${how}.text`),
    button: t(`${how}.button`),
    danger: destroys,
    typed: destroys ? id : undefined,
    always: destroys,
    desiredState: destroys,
    returnTo,
  });
}

export function steer({ fsid }: Declared, verb: "pause" | "resume" | "stop", t: T, returnTo: Focus): void {
  openSheet({
    actions: [action("post", `/api/v2/orchestrator/{id}/${verb}_upgrade`, { params: { id: fsid }, body: {}, refresh })],
    title: t(`upgrade.${verb}`),
    text: t("upgrade.text"),
    button: t(`upgrade.${verb}`),
    returnTo,
  });
}
