import type { TFunction } from "i18next";
import { useTranslation } from "react-i18next";
import { cancelRequest } from "@/api/actions";
import type { RequestRow } from "@/api/types";
import { PHASES } from "@/components/phases";
import { openSheet } from "@/components/sheets";
import { StateMark } from "@/components/StateMark";

export function Phase({ row }: { row: Pick<RequestRow, "phase"> }) {
  const { t } = useTranslation("requests");
  return <StateMark {...PHASES[row.phase]}>{t(`phase.${row.phase}`)}</StateMark>;
}

export function confirmCancel(row: RequestRow, t: TFunction<"requests">, returnTo: HTMLElement | null): void {
  openSheet({
    actions: [cancelRequest(row.id)],
    title: t("cancelTitle"),
    text: t("cancelText", { headline: row.headline }),
    button: t("cancelButton"),
    keep: t("keep"),
    returnTo,
  });
}
