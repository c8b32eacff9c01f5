import { useTranslation } from "react-i18next";
import { StateMark } from "@/components/StateMark";
import type { FilesystemRow } from "./data";

const LOOK = {
  active: { tone: "ok", icon: "ok" },
  degraded: { tone: "warn", icon: "warning" },
  starting: { tone: "info", icon: "running" },
  no_mds: { tone: "err", icon: "error" },
  down: { tone: "err", icon: "down" },
  damaged: { tone: "err", icon: "critical" },
} as const;

export function State({ row: { state } }: { row: FilesystemRow }) {
  const { t } = useTranslation("filesystems");
  return <StateMark {...LOOK[state]}>{t(`state.${state}`)}</StateMark>;
}

export function Unknown() {
  const { t } = useTranslation("filesystems");
  return <span className="calamari-quiet">{t("unknown")}</span>;
}
