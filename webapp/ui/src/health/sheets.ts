import type { TFunction } from "i18next";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { action } from "@/api/action";
import { type Focus, type FormField, openForm, openSheet, type Parsed } from "@/components/sheets";

const HOUR = 3600;
const TIMES = { "1h": HOUR, "4h": 4 * HOUR, "1d": 24 * HOUR, "1w": 7 * 24 * HOUR } as const;
type Time = keyof typeof TIMES;

/** Duration and reason of a mute; 4 hours by default. */
export function muteFields(t: TFunction<"health">): FormField[] {
  return [
    {
      name: "ttl",
      label: t("mute.for"),
      kind: "select",
      options: [
        ...(Object.keys(TIMES) as Time[]).map((time) => ({ value: time, label: t(`mute.time.${time}`) })),
        { value: "other", label: t("mute.time.other") },
        { value: "always", label: t("mute.time.always") },
      ],
    },
    { name: "hours", label: t("mute.hours"), kind: "integer", required: true, when: ({ ttl }) => ttl === "other" },
    { name: "reason", label: t("mute.reason"), help: t("mute.reasonHelp") },
  ];
}

export const MUTE = { ttl: "4h", hours: "", reason: "" };

/** What these fields mean to the API: seconds, null for ever. */
export function muteOf({ ttl, hours, reason }: Parsed) {
  return {
    ttl: ttl === "other" ? Number(hours) * HOUR : ttl === "always" ? null : TIMES[ttl as Time],
    reason: typeof reason === "string" ? reason : "",
  };
}

/** Muting a health check for a while, and taking that back. */
export function useMuteSheets(fsid: string) {
  const { t } = useTranslation("health");
  return useMemo(() => {
    const path = "/api/v2/cluster/{fsid}/health_check/{id}";
    const unmute = (code: string) => action("patch", path, { params: { fsid, id: code }, body: { muted: false } });
    return {
      mute: (code: string, summary: string, returnTo: Focus = null) =>
        openForm({
          title: t("mute.title", { code }),
          text: t("mute.text", { summary }),
          button: t("mute.button"),
          fields: [
            ...muteFields(t),
            { name: "sticky", label: t("mute.sticky"), help: t("mute.stickyHelp"), kind: "switch" },
          ],
          initial: { ...MUTE, sticky: false },
          edits: false,
          action: (parsed) =>
            action("patch", path, {
              params: { fsid, id: code },
              body: { muted: true, ...muteOf(parsed), sticky: parsed.sticky === true },
            }),
          headline: () => t("mute.headline", { code }),
          undo: () => ({ headline: t("unmute.headline", { code }), action: unmute(code) }),
          returnTo,
        }),

      unmute: (code: string, returnTo: Focus = null) =>
        openSheet({
          actions: [unmute(code)],
          title: t("unmute.title", { code }),
          text: t("unmute.text"),
          button: t("unmute.button"),
          headline: t("unmute.headline", { code }),
          returnTo,
        }),
    };
  }, [fsid, t]);
}
