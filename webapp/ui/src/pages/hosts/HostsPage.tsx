import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { lazy, Suspense } from "react";
import { useTranslation } from "react-i18next";
import { waitingHosts } from "@/api/minions";
import { queries } from "@/api/queries";
import { useFsid } from "@/app/links";
import { NewButton } from "@/components/buttons";
import { Page } from "@/components/Page";
import { TabbedView } from "@/components/TabbedView";
import { useCanWrite } from "@/components/useCan";
import { ForeignNote } from "@/orchestrator/ForeignNote";
import { useOrchestrated } from "@/orchestrator/useOrchestrated";
import { AddHost } from "./AddHost";
import { HostsTab } from "./HostsTab";
import { KeysTab } from "./KeysTab";
import { MonsTab } from "./MonsTab";

const DisksCard = lazy(() => import("@/orchestrator/DisksCard"));
const ServicesTab = lazy(() => import("@/orchestrator/ServicesTab"));

export default function HostsPage() {
  const { t } = useTranslation("hosts");
  const fsid = useFsid();
  const waiting = waitingHosts(useQuery(queries.agents()).data?.data).length;
  const canAdd = useCanWrite("key");
  const navigate = useNavigate();
  const disks = {
    key: "disks",
    label: t("tab.devices"),
    content: () => (
      <Suspense fallback={null}>
        <DisksCard fsid={fsid} />
      </Suspense>
    ),
  };
  const tabs = [
    { key: "hosts", label: t("tab.hosts"), content: () => <HostsTab /> },
    {
      key: "services",
      label: t("tab.services"),
      content: () => (
        <Suspense fallback={null}>
          <ServicesTab fsid={fsid} />
        </Suspense>
      ),
    },
    ...(useOrchestrated(fsid) ? [disks] : []),
    {
      key: "keys",
      label: t("tab.keys"),
      hint: waiting > 0 ? t("keys.waiting", { count: waiting }) : undefined,
      content: () => (
        <div className="calamari-stack">
          <AddHost />
          <KeysTab />
        </div>
      ),
    },
    { key: "mons", label: t("tab.mons"), content: () => <MonsTab /> },
  ];
  return (
    <Page
      page="hosts"
      lead={t("lead")}
      actions={
        canAdd && (
          <NewButton run={() => void navigate({ to: ".", search: () => ({ tab: "keys" }) })}>
            {t("add.title")}
          </NewButton>
        )
      }
    >
      <ForeignNote fsid={fsid} />
      <TabbedView label={t("title")} tabs={tabs} />
    </Page>
  );
}
