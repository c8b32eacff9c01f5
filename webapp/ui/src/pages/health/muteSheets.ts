import type { TFunction } from "i18next";
import { action } from "@/api/action";
import type { RowAction } from "@/components/RowMenu";
import { openForm, openSheet } from "@/components/sheets";
import { type MuteRow, refresh } from "@/health/alerts";
import { MUTE, muteFields, muteOf } from "@/health/sheets";

type T = TFunction<"health">;

/** What a mute is about: a rule, or the alert of one object. */
export function muted({ name, object_name: object }: Pick<MuteRow, "name" | "object_name">, t: T): string {
  return object === null ? name : t("alerts.ofObject", { name, object });
}

/** Muting a rule or an alert (`id`), or ending the mute that it has. */
export function muteAction(id: string, what: string, mute: MuteRow | null, t: T): RowAction {
  if (mute)
    return { key: "unmute", label: t("unmute.short"), icon: "clock", run: (returnTo) => unmute(mute, t, returnTo) };
  return {
    key: "mute",
    label: t("mute.short"),
    icon: "clock",
    run: (returnTo) =>
      openForm({
        title: t("mute.title", { code: what }),
        text: t("alerts.muteText"),
        button: t("mute.button"),
        fields: muteFields(t),
        initial: MUTE,
        action: (parsed) => action("post", "/api/v2/alert_mute", { body: { id, ...muteOf(parsed) }, refresh }),
        headline: () => t("mute.headline", { code: what }),
        returnTo,
      }),
  };
}

export function unmute(mute: MuteRow, t: T, returnTo: HTMLElement | null): void {
  const code = muted(mute, t);
  openSheet({
    actions: [action("delete", "/api/v2/alert_mute/{id}", { params: { id: mute.id }, refresh })],
    title: t("unmute.title", { code }),
    text: t("alerts.unmuteText"),
    button: t("unmute.button"),
    headline: t("unmute.headline", { code }),
    returnTo,
  });
}
