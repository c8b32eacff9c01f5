import { Button } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import type { Concern } from "@/api/fleet";
import { queries } from "@/api/queries";
import { useCanWrite } from "@/components/useCan";
import { useMuteSheets } from "@/health/sheets";
import { createSilence } from "@/problems/sheets";

const LOOK = { size: "compact-xs", variant: "default" } as const;

/** Mutes or unmutes a health check in Ceph, or silences the notifications of an outage. */
export default function QuietButton({ fsid, concern }: { fsid: string; concern: Concern }) {
  const { t } = useTranslation("overview");
  const { t: problemWords } = useTranslation("problems");
  const clusters = useQuery(queries.clusters()).data?.data ?? [];
  const mayMute = useCanWrite("health", "update");
  const maySilence = useCanWrite("health", "create");
  const { mute, unmute } = useMuteSheets(fsid);
  const { check: code, folded, title, hosts = [] } = concern;
  if (code && mayMute && folded === "muted") {
    return (
      <Button
        {...LOOK}
        aria-label={t("mute.unmuteCode", { code })}
        onClick={(event) => unmute(code, event.currentTarget)}
      >
        {t("mute.unmute")}
      </Button>
    );
  }
  if (folded || concern.planned) return null;
  if (code && mayMute) {
    return (
      <Button
        {...LOOK}
        aria-label={t("mute.muteCode", { code })}
        onClick={(event) => mute(code, title, event.currentTarget)}
      >
        {t("mute.mute")}
      </Button>
    );
  }
  if (concern.topic !== "outage" || concern.silence || !maySilence) return null;
  const severity = concern.urgency === "warning" ? "WARNING" : "ERROR";
  return (
    <Button
      {...LOOK}
      onClick={(event) => createSilence(clusters, problemWords, event.currentTarget, { fsid, hosts, severity })}
    >
      {t("concerns.silence")}
    </Button>
  );
}
