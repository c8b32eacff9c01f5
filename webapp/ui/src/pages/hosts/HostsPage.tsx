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
import { useCan, useCanWrite } from "@/components/useCan";
import { ForeignNote } from "@/orchestrator/ForeignNote";
import { useManagedHostSheets } from "@/orchestrator/hostSheets";
import { useForeignOrchestrator, useOrchestrated, useOwnOrchestrator } from "@/orchestrator/useOrchestrated";
import { AddHost } from "@/hosts/AddHost";
import { HostsTab } from "./HostsTab";
import { KeysTab } from "./KeysTab";
import { MonsTab } from "./MonsTab";
import { ReservationsCard } from "./ReservationsCard";

const RebootsTab = lazy(() => import("./RebootsTab"));
const DisksCard = lazy(() => import("@/orchestrator/DisksCard"));
const ServicesTab = lazy(() => import("@/orchestrator/ServicesTab"));

export default function HostsPage() {
  const { t } = useTranslation("hosts");
  const fsid = useFsid();
  const waiting = waitingHosts(useQuery(queries.agents()).data?.data).length;
  const canAdd = useCanWrite("key");
  const can = useCan();
  const byCephadm = useForeignOrchestrator(fsid)?.backend === "cephadm" && can("orchestrator", "create");
  const { addToCephadm } = useManagedHostSheets(fsid);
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
  const reboots = {
    key: "reboots",
    label: t("reboot.tab"),
    content: () => (
      <Suspense fallback={null}>
        <RebootsTab fsid={fsid} />
      </Suspense>
    ),
  };
  const tabs = [
    {
      key: "hosts",
      label: t("tab.hosts"),
      content: () => (
        <div className="calamari-stack">
          <ReservationsCard fsid={fsid} />
          <HostsTab />
        </div>
      ),
    },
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
    ...(useOwnOrchestrator(fsid) ? [reboots] : []),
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
        byCephadm ? (
          <NewButton run={addToCephadm}>{t("add.title")}</NewButton>
        ) : (
          canAdd && (
            <NewButton run={() => void navigate({ to: ".", search: () => ({ tab: "keys" }) })}>
              {t("add.title")}
            </NewButton>
          )
        )
      }
    >
      <ForeignNote fsid={fsid} />
      <TabbedView label={t("title")} tabs={tabs} />
    </Page>
  );
}
