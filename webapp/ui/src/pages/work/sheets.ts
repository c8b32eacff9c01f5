import type { TFunction } from "i18next";
import { action, type BodyOf } from "@/api/action";
import { keys } from "@/api/keys";
import { type Focus, openForm, openSheet } from "@/components/sheets";
import type { Work, WorkPause } from "./data";

const PATH = "/api/v2/work_pause/{id}";

function changePause(fsid: string, body: BodyOf<typeof PATH, "patch">) {
  const refresh = [keys.work(), keys.fleet(), keys.resource(fsid, "work_pause")];
  return action("patch", PATH, { params: { id: fsid }, body, refresh });
}

export function openPause({ id, cluster }: WorkPause, t: TFunction<"work">, returnTo: Focus): void {
  openForm<{ reason?: string }>({
    title: t("pause.title", { cluster }),
    text: t("pause.text"),
    button: t("pause.button"),
    fields: [{ name: "reason", label: t("pause.reason"), help: t("pause.reasonHelp") }],
    initial: { reason: "" },
    edits: false,
    action: ({ reason }) => changePause(id, { paused: true, reason }),
    headline: () => t("pause.title", { cluster }),
    returnTo,
  });
}

export function openResume(pause: WorkPause, t: TFunction<"work">, returnTo: Focus): void {
  const { id, cluster, reason, after_restore: isAfterRestore } = pause;
  openSheet({
    actions: [changePause(id, { paused: false })],
    title: t("resume.title", { cluster }),
    text: t(isAfterRestore ? "resume.afterRestore" : "resume.text"),
    facts: reason ? [{ label: t("pause.reason"), value: reason }] : undefined,
    button: t("resume.button"),
    danger: isAfterRestore,
    typed: cluster,
    always: isAfterRestore,
    returnTo,
  });
}

export function openRestoreRatio({ fsid, cluster }: Work, t: TFunction<"work">, returnTo: Focus): void {
  const restore = action("delete", "/api/v2/cluster/{fsid}/raised_ratio/{id}", {
    params: { fsid, id: "full" },
    refresh: [keys.work(), keys.fleet()],
  });
  openSheet({
    actions: [restore],
    title: t("ratio.title", { cluster }),
    text: t("ratio.text"),
    button: t("ratio.button"),
    danger: true,
    returnTo,
  });
}
