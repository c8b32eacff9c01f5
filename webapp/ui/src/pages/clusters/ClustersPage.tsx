import { Button, Group } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { lazy, Suspense } from "react";
import { useTranslation } from "react-i18next";
import { labelPairs } from "@/api/labels";
import { queries } from "@/api/queries";
import { text, useUrlState } from "@/app/urlState";
import { Page } from "@/components/Page";
import { type Tab, TabbedView } from "@/components/TabbedView";
import { useCan } from "@/components/useCan";
import { ConnectButton } from "@/connections/ConnectButton";
import { ServerProblems } from "@/problems/ServerProblems";
import { FleetTab } from "./FleetTab";

// The first tab needs no table.
const ListTab = lazy(() => import("./ListTab"));
const ProblemsTab = lazy(() => import("./ProblemsTab"));
const DetailsTab = lazy(() => import("./DetailsTab"));

const SEARCH = { label: text() };
const LISTS = [
  ["problems", "health"],
  ["alerts", "health"],
  ["incidents", "health"],
  ["findings", "health"],
  ["requests", "task"],
  ["events", "log"],
] as const;

export default function ClustersPage() {
  const { t } = useTranslation("clusters");
  const can = useCan();
  const [{ label }, change] = useUrlState(SEARCH);
  const tabs: Tab[] = [
    { key: "clusters", label: t("tab.summary"), content: () => <FleetTab label={label} /> },
    ...LISTS.filter(([, scope]) => can(scope, "read")).map(([list]) => ({
      key: list,
      label: t(`tab.${list}`),
      content: () => (
        <Suspense fallback={null}>
          {list === "problems" ? <ProblemsTab label={label} /> : <ListTab list={list} label={label} />}
        </Suspense>
      ),
    })),
    {
      key: "details",
      label: t("tab.details"),
      content: () => (
        <Suspense fallback={null}>
          <DetailsTab label={label} />
        </Suspense>
      ),
    },
  ];
  return (
    <Page page="clusters" actions={<ConnectButton />}>
      <ServerProblems />
      <LabelFilter selector={label} onChange={(selector) => change({ label: selector })} />
      <TabbedView label={t("title")} tabs={tabs} shared="label" />
    </Page>
  );
}

function LabelFilter({ selector, onChange }: { selector: string; onChange: (selector: string) => void }) {
  const { t } = useTranslation("clusters");
  const clusters = useQuery(queries.clusters()).data?.data ?? [];
  const chosen = selector ? selector.split(",") : [];
  const pairs = [...new Set([...chosen, ...clusters.flatMap(({ labels }) => labelPairs(labels))])].toSorted();
  if (pairs.length === 0) return null;
  const toggle = (pair: string) => {
    // No cluster has two values of one label.
    const others = chosen.filter((one) => one.split("=")[0] !== pair.split("=")[0]);
    onChange((chosen.includes(pair) ? others : [...others, pair]).join(","));
  };
  return (
    <Group gap={6} mb="sm" role="group" aria-label={t("labels.filter")}>
      {pairs.map((pair) => (
        <Button
          key={pair}
          size="compact-sm"
          variant={chosen.includes(pair) ? "filled" : "default"}
          aria-pressed={chosen.includes(pair)}
          onClick={() => toggle(pair)}
        >
          {pair}
        </Button>
      ))}
    </Group>
  );
}
