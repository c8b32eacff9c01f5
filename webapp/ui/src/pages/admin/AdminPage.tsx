import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import { PREFIX } from "@/base";
import { Card } from "@/components/Card";
import { Facts } from "@/components/Facts";
import { Page } from "@/components/Page";
import { type Tab, TabbedView } from "@/components/TabbedView";
import { useIsLimited, useIsSuperuser } from "@/components/useCan";
import { MANUAL, ManualLink } from "@/manual/links";
import { AuditCard } from "./AuditCard";
import { RolesCard } from "./RolesCard";
import { ServersCard } from "./ServersCard";
import { TargetsCard } from "./TargetsCard";
import { TokensCard } from "./TokensCard";
import { UsersCard } from "./UsersCard";

const DOCS = `${PREFIX}/api/v2/docs`;

export default function AdminPage() {
  const { t } = useTranslation("admin");
  const limited = useIsLimited();
  const superuser = useIsSuperuser();
  const tabs = useMemo<Tab[]>(
    () => [
      { key: "users", label: t("tab.users"), content: () => <UsersCard superuser={superuser} /> },
      { key: "roles", label: t("tab.roles"), content: () => <RolesCard superuser={superuser} /> },
      { key: "tokens", label: t("tab.tokens"), content: () => <TokensCard superuser={superuser} /> },
      { key: "notifications", label: t("tab.notifications"), content: () => <TargetsCard superuser={superuser} /> },
      {
        key: "audit",
        label: t("tab.audit"),
        content: () => (superuser ? <AuditCard /> : <Text>{t("audit.superusersOnly")}</Text>),
      },
      ...(limited ? [] : [{ key: "servers", label: t("tab.servers"), content: () => <ServersCard /> }]),
      { key: "about", label: t("tab.about"), content: () => <AboutCard /> },
    ],
    [t, superuser, limited],
  );
  return (
    <Page page="admin" lead={t("lead")}>
      <TabbedView label={t("title")} tabs={tabs} />
    </Page>
  );
}

function AboutCard() {
  const { t: common } = useTranslation();
  const { t } = useTranslation("admin");
  const query = useQuery(queries.info());
  return (
    <Card title={t("tab.about")} query={query}>
      {(info) => (
        <Facts
          facts={[
            { label: t("about.version"), value: info.version },
            { label: t("about.host"), value: info.fqdn },
            { label: t("about.address"), value: info.ipaddr },
            { label: t("about.license"), value: t("about.licenseText") },
            { label: common("manual.name"), value: <ManualLink path={MANUAL} label={PREFIX + MANUAL} /> },
            {
              label: t("about.docs"),
              value: (
                <a className="calamari-link" href={DOCS}>
                  {DOCS}
                </a>
              ),
            },
          ]}
        />
      )}
    </Card>
  );
}
