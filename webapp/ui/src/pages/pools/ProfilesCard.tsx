import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { CardButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { Links, PoolLink } from "@/components/ObjectLink";
import { removeAction } from "@/components/RowMenu";
import { useCanWrite } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import { poolQueries, type ProfileRow } from "./data";
import { usePoolSheets } from "./sheets";

export function ProfilesCard({ fsid }: { fsid: string }) {
  const { t } = useTranslation("pools");
  const format = useFormat();
  const canWrite = useCanWrite("pool");
  const sheets = usePoolSheets(fsid);
  const query = useQuery(poolQueries.profiles(fsid));
  const columns = useMemo<Column<ProfileRow>[]>(
    () => [
      plainColumn("name", t("profile.column.name"), (row) => row.name),
      { key: "chunks", title: t("profile.column.chunks"), cell: chunks, sort: (row) => row.k ?? 0 },
      {
        key: "overhead",
        title: t("profile.column.overhead"),
        cell: (row) => (row.k ? format.percent((row.m ?? 0) / row.k) : null),
        sort: (row) => (row.k ? (row.m ?? 0) / row.k : 0),
        end: true,
      },
      plainColumn("plugin", t("profile.column.plugin"), plugin, { optional: true }),
      plainColumn("domain", t("profile.column.domain"), (row) => row.crush_failure_domain, { optional: true }),
      plainColumn("class", t("profile.column.class"), (row) => row.crush_device_class, { optional: true }),
      {
        key: "pools",
        title: t("profile.column.pools"),
        cell: (row) => <Links names={row.pools} as={PoolLink} />,
        sort: (row) => row.pools.join(" "),
      },
    ],
    [t, format],
  );
  return (
    <Card
      title={t("tab.profiles")}
      query={query}
      titleHidden
      actions={
        canWrite && (
          <CardButton icon="plus" run={(from) => sheets.createProfile(from)}>
            {t("profile.create")}
          </CardButton>
        )
      }
    >
      {(rows) => (
        <DataTable
          main="profiles"
          caption={t("profilesCaption")}
          columns={columns}
          rows={rows}
          rowKey={(row) => row.id}
          rowName={(row) => row.name}
          empty={t("profile.empty")}
          actions={
            canWrite
              ? // One that a pool uses cannot be deleted.
                (row) =>
                  row.pools.length ? [] : [removeAction(t("remove"), (from) => sheets.removeProfile(row.name, from))]
              : undefined
          }
        />
      )}
    </Card>
  );
}

function chunks({ k, m }: ProfileRow): string {
  return k === null ? "" : `${k} + ${m}`;
}

function plugin(row: ProfileRow): string {
  return [row.plugin, row.technique].filter(Boolean).join(" · ");
}
