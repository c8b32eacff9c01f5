import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { useFsid } from "@/app/links";
import { Page } from "@/components/Page";
import { type Tab, TabbedView } from "@/components/TabbedView";
import { PastTab } from "@/past/PastTab";
import { FlagsTab } from "./FlagsTab";
import { ModulesTab } from "./ModulesTab";
import { OptionsTab } from "./OptionsTab";

export default function ConfigurationPage() {
  const { t } = useTranslation(["configuration", "past"]);
  const fsid = useFsid();
  const tabs = useMemo<Tab[]>(
    () => [
      { key: "options", label: t("tab.options"), content: () => <OptionsTab fsid={fsid} /> },
      { key: "flags", label: t("tab.flags"), content: () => <FlagsTab fsid={fsid} /> },
      { key: "modules", label: t("tab.modules"), content: () => <ModulesTab fsid={fsid} /> },
      { key: "past", label: t("tab", { ns: "past" }), content: () => <PastTab subject="configuration" /> },
    ],
    [t, fsid],
  );
  return (
    <Page page="configuration" lead={t("lead")}>
      <TabbedView label={t("title")} tabs={tabs} />
    </Page>
  );
}
