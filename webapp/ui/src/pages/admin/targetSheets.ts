import type { TFunction } from "i18next";
import { action } from "@/api/action";
import type { ClusterRow } from "@/api/types";
import { editAction, removeAction, type RowAction } from "@/components/RowMenu";
import { type Focus, openForm, openSheet } from "@/components/sheets";
import { toasts } from "@/components/toasts";
import { adminKeys, type TargetRow } from "./data";
import { type Body, bodyOf, fields, initial, type Kind, type Values } from "./targetFields";

type T = TFunction<"admin">;

const refresh = [[...adminKeys.targets]];

export function createTarget(kind: Kind, clusters: ClusterRow[], t: T, returnTo: Focus): void {
  openForm<Values>({
    title: t(`targets.createTitle.${kind}`),
    button: t("targets.createButton"),
    fields: fields(kind, clusters, t),
    initial: initial(),
    action: (parsed) => action("post", "/api/v2/notification_target", { body: { ...bodyOf(parsed), kind }, refresh }),
    headline: ({ name }) => t("targets.createHeadline", { name: String(name) }),
    returnTo,
  });
}

/** With a new URL alone, the server would detect the format again, and replace the one that the form shows. */
function keepingFormat(changes: Partial<Values>, { kind, format }: TargetRow): Partial<Values> {
  return kind === "webhook" && changes.webhook_url && format ? { format, ...changes } : changes;
}

export function targetActions(row: TargetRow, clusters: ClusterRow[], t: T): RowAction[] {
  const { id, name, kind } = row;
  const change = (body: Partial<Body>) =>
    action("patch", "/api/v2/notification_target/{id}", { params: { id }, body: body, refresh });
  const verb = row.enabled ? "disable" : "enable";
  return [
    editAction(t("targets.edit"), (returnTo) =>
      openForm<Partial<Values>>({
        title: t("targets.editTitle", { name }),
        button: t("targets.save"),
        fields: fields(kind, clusters, t, row),
        initial: initial(row),
        changesOnly: true,
        action: (parsed) => change(bodyOf(keepingFormat(parsed, row))),
        headline: () => t("targets.editHeadline", { name }),
        returnTo,
      }),
    ),
    {
      key: "test",
      label: t("targets.test"),
      icon: "play",
      run: (returnTo) =>
        openSheet({
          actions: [action("post", "/api/v2/notification_target/{id}/test", { params: { id }, refresh })],
          title: t("targets.testTitle", { name }),
          text: t("targets.testText"),
          button: t("targets.testButton"),
          onSent: () => toasts.show({ tone: "ok", text: t("targets.testWorked", { name }) }),
          returnTo,
        }),
    },
    {
      key: verb,
      label: t(`targets.${verb}`),
      icon: "lock",
      run: (returnTo) =>
        openSheet({
          actions: [change({ enabled: !row.enabled })],
          title: t(`targets.${verb}Title`, { name }),
          text: t(`targets.${verb}Text`),
          button: t(`targets.${verb}Button`),
          danger: row.enabled,
          returnTo,
        }),
    },
    removeAction(t("targets.remove"), (returnTo) =>
      openSheet({
        actions: [action("delete", "/api/v2/notification_target/{id}", { params: { id }, refresh })],
        title: t("targets.removeTitle", { name }),
        text: t("targets.removeText"),
        button: t("targets.removeButton"),
        danger: true,
        returnTo,
      }),
    ),
  ];
}
