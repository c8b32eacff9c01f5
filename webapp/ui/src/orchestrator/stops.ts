import { useTranslation } from "react-i18next";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import type { DaemonRow } from "./data";

/** Who stopped a daemon through Calamari, when and why, as a sentence. */
export function useStopText(stop: DaemonRow["stopped"] | undefined): string | undefined {
  const { t } = useTranslation("orchestrator");
  const format = useFormat();
  const now = useNow();
  if (!stop?.at) return undefined;
  return t(`daemon.stoppedBy.${stop.reason}`, {
    user: stop.user || t("product", { ns: "common" }),
    age: format.age(stop.at, now),
    time: format.full(stop.at),
  });
}
