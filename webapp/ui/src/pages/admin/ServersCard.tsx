import { Stack } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { read, type Row } from "@/api/read";
import { Card } from "@/components/Card";
import { type Column, DataTable } from "@/components/DataTable";
import { Hint } from "@/components/Hint";
import { StateMark } from "@/components/StateMark";
import { useFormat } from "@/format/useFormat";

type ServerRow = Row<"/api/v2/management_server">;

/** The stream does not cover the standby; ms. */
const EVERY = 5_000;

/** The active server and its standby. */
export function ServersCard() {
  const { t } = useTranslation("admin");
  const format = useFormat();
  const query = useQuery({
    ...read("/api/v2/management_server", { key: ["management_server"], every: EVERY }),
    staleTime: 0,
  });
  const columns = useMemo<Column<ServerRow>[]>(() => {
    const time = (when: string | null) => when && <time dateTime={when}>{format.full(when)}</time>;
    return [
      { key: "name", title: t("about.host"), cell: (row) => row.id },
      {
        key: "state",
        title: t("servers.state"),
        cell: (row) => {
          const fine = row.state !== "no_contact" && !row.problem;
          return (
            <StateMark tone={fine ? "ok" : "warn"} wrap>
              {t(`servers.${row.state}`)}
              {row.problem && `: ${row.problem}`}
            </StateMark>
          );
        },
      },
      { key: "address", title: t("about.address"), cell: (row) => row.address, optional: true },
      { key: "version", title: t("about.version"), cell: (row) => row.version, optional: true },
      { key: "since", title: t("servers.since"), cell: (row) => time(row.active_since), optional: true },
      { key: "contact", title: t("servers.contact"), cell: (row) => time(row.last_contact), optional: true },
    ];
  }, [t, format]);
  return (
    <Card title={t("tab.servers")} titleHidden query={query}>
      {(rows) => (
        <Stack gap="sm">
          <DataTable caption={t("servers.caption")} columns={columns} rows={rows} rowKey={(row) => row.id} empty="" />
          <Hint>{t(rows.length > 1 ? "servers.switchover" : "servers.alone")}</Hint>
        </Stack>
      )}
    </Card>
  );
}
