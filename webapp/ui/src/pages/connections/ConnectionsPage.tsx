import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { PageLink } from "@/app/links";
import { Ago } from "@/components/Ago";
import { Card } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { Page } from "@/components/Page";
import { StateMark } from "@/components/StateMark";
import { useIsSuperuser } from "@/components/useCan";
import { ConnectButton } from "@/connections/ConnectButton";
import { connectionQueries, type ConnectionRow } from "@/connections/data";
import { ConnectionMark } from "@/connections/marks";

export default function ConnectionsPage() {
  const { t } = useTranslation("connections");
  const navigate = useNavigate();
  const superuser = useIsSuperuser();
  const query = useQuery(connectionQueries.all());
  const columns = useMemo<Column<ConnectionRow>[]>(
    () => [
      {
        key: "name",
        title: t("column.name"),
        cell: ({ id, name }) => (
          <span title={id} className="calamari-break">
            <PageLink page="connections" id={id}>
              {name}
            </PageLink>
          </span>
        ),
        sort: ({ id, name }) => `${name} ${id}`,
      },
      {
        key: "state",
        title: t("column.state"),
        cell: ({ state }) => <ConnectionMark state={state} />,
        sort: ({ state }) => t(`connection.${state}`, { ns: "common" }),
      },
      {
        key: "problems",
        title: t("problems.title"),
        cell: ({ problems }) =>
          problems.length > 0 && <StateMark tone="warn">{t("problems.count", { count: problems.length })}</StateMark>,
        sort: ({ problems }) => problems.length,
      },
      plainColumn("profile", t("column.profile"), ({ profile }) => t(`profile.${profile}.name`), { optional: true }),
      plainColumn("user", t("form.user.label"), ({ user }) => user, { optional: true }),
      {
        key: "checked",
        title: t("column.checked"),
        cell: ({ checked_at: time }) => <Ago time={time} never="" />,
        sort: ({ checked_at: time }) => time,
        optional: true,
      },
    ],
    [t],
  );
  return (
    <Page page="connections" lead={t("lead")} actions={<ConnectButton />}>
      <Card title={t("caption")} titleHidden query={query} lines={3}>
        {(rows) => (
          <DataTable
            main="connections"
            caption={t("caption")}
            columns={columns}
            rows={rows}
            rowKey={({ id }) => id}
            rowName={({ name }) => name}
            onOpen={({ id }) => void navigate({ to: `/connections/${id}` })}
            empty={t(superuser ? "empty" : "emptyForOthers")}
          />
        )}
      </Card>
    </Page>
  );
}
