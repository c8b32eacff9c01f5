import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import { useFsid } from "@/app/links";
import { Card } from "@/components/Card";
import { Page } from "@/components/Page";
import { TabbedView } from "@/components/TabbedView";
import { PastTab } from "@/past/PastTab";
import { Osds } from "./Osds";

export default function OsdsPage() {
  const { t } = useTranslation(["osds", "past"]);
  const tabs = useMemo(
    () => [
      { key: "now", label: t("now", { ns: "past" }), content: () => <Now /> },
      { key: "past", label: t("tab", { ns: "past" }), content: () => <PastTab subject="osds" /> },
    ],
    [t],
  );
  return (
    <Page page="osds" lead={t("lead")}>
      <TabbedView label={t("title")} tabs={tabs} />
    </Page>
  );
}

function Now() {
  const { t } = useTranslation("osds");
  const fsid = useFsid();
  const query = useQuery(queries.osds(fsid));
  return (
    <Card title={t("title")} query={query} lines={10} titleHidden>
      {(rows) => <Osds fsid={fsid} rows={rows} />}
    </Card>
  );
}
