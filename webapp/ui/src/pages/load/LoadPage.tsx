import { useTranslation } from "react-i18next";
import { Page } from "@/components/Page";
import { TabbedView } from "@/components/TabbedView";
import { LoadTab } from "./LoadTab";
import { QuotasTab } from "./QuotasTab";

export default function LoadPage() {
  const { t } = useTranslation("load");
  const tabs = [
    { key: "load", label: t("load.title"), content: () => <LoadTab /> },
    { key: "quotas", label: t("quotas.title"), content: () => <QuotasTab /> },
  ];
  return (
    <Page page="load" lead={t("lead")}>
      <TabbedView label={t("tabs")} tabs={tabs} />
    </Page>
  );
}
