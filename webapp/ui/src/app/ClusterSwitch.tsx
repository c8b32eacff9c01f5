import { NativeSelect, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useMatches, useNavigate } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { clusterLabel } from "@/api/clusters";
import { useLive } from "@/api/live";
import { queries } from "@/api/queries";
import type { PageName } from "./page";
import { pageHref, pageNamed } from "./pages";
import classes from "./Shell.module.css";

/** The cluster's name, or a selector if there are several; equal names are distinguished by fsid. */
export function ClusterSwitch({ fsid }: { fsid: string | undefined }) {
  const { t } = useTranslation();
  const navigate = useNavigate();
  // The same page of the other cluster, when it is a page of clusters.
  const shown = useMatches().at(-1)?.staticData as { page?: PageName } | undefined;
  const page = shown?.page && pageNamed(shown.page);
  const clusters = useQuery(queries.clusters()).data?.data;
  const { contacts } = useLive();
  if (!clusters?.length || !fsid) return null;
  if (clusters.length === 1) {
    return (
      <Text size="sm" className="calamari-quiet" title={clusters[0]!.id}>
        {clusters[0]!.name}
      </Text>
    );
  }
  const addressOf = (chosen: string) => {
    if (!chosen) return "/clusters";
    return page?.scope === "cluster" ? pageHref(page, chosen) : `/cluster/${chosen}`;
  };
  return (
    <NativeSelect
      className={classes.select}
      size="xs"
      aria-label={t("cluster.label")}
      value={page?.scope === "server" ? "" : fsid}
      onChange={(event) => void navigate({ to: addressOf(event.currentTarget.value) })}
      data={[
        { value: "", label: t("nav.group.fleet") },
        ...clusters.map(({ id, name, stale }) => {
          const label = clusterLabel({ id, name }, clusters);
          return { value: id, label: (contacts[id]?.stale ?? stale) ? t("cluster.withoutContact", { label }) : label };
        }),
      ]}
    />
  );
}
