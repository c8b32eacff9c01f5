import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { useFsid } from "@/app/links";
import { PageButton } from "@/components/buttons";
import { Page } from "@/components/Page";
import { TabbedView } from "@/components/TabbedView";
import { useCanWrite } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import { BalanceTab } from "./BalanceTab";
import { isRunning, movementsQuery } from "./data";
import { FailuresTab } from "./FailuresTab";
import { Progress } from "./Progress";
import { openChange, openTakeOver } from "./sheets";
import { WhatIfTab } from "./WhatIfTab";

export default function MovementPage() {
  const { t } = useTranslation("movement");
  const [fsid, format] = [useFsid(), useFormat()];
  const movements = useQuery(movementsQuery(fsid));
  const mayChange = useCanWrite("crush", "update");
  const canStart = mayChange && !movements.data?.data.some(isRunning);
  const tabs = [
    { key: "balance", label: t("balance.title"), content: () => <BalanceTab key={fsid} canStart={canStart} /> },
    { key: "failures", label: t("failures.title"), content: () => <FailuresTab /> },
    { key: "whatIf", label: t("whatIf.title"), content: () => <WhatIfTab key={fsid} /> },
  ];
  const actions = canStart && (
    <>
      <PageButton run={(from) => openChange(fsid, t, format, from)}>{t("change.open")}</PageButton>
      <PageButton run={(from) => openTakeOver(fsid, t, format, from)}>{t("takeOver.open")}</PageButton>
    </>
  );
  return (
    <Page page="movement" lead={t("lead")} actions={actions}>
      <div className="calamari-stack">
        <Progress query={movements} mayChange={mayChange} />
        <TabbedView label={t("tabs")} tabs={tabs} />
      </div>
    </Page>
  );
}
