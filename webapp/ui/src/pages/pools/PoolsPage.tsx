import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { lazy, Suspense, useMemo } from "react";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import type { PoolRow } from "@/api/types";
import { type Command, useCommands } from "@/app/commands";
import { useFsid } from "@/app/links";
import { NewButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { DataTable } from "@/components/DataTable";
import { Page } from "@/components/Page";
import { editAction, removeAction, type RowAction } from "@/components/RowMenu";
import { type Tab, TabbedView } from "@/components/TabbedView";
import { useCanWrite } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import { PastTab } from "@/past/PastTab";
import { poolColumns } from "./columns";
import { poolQueries, useCheckedPools } from "./data";
import { ProfilesCard } from "./ProfilesCard";
import { usePoolSheets } from "./sheets";

const ClusterContents = lazy(() => import("./ClusterContents"));

const NO_COMMANDS: Command[] = [];

export default function PoolsPage() {
  const { t } = useTranslation(["pools", "past"]);
  const fsid = useFsid();
  const canWrite = useCanWrite("pool", "create");
  const sheets = usePoolSheets(fsid);
  const tabs = useMemo<Tab[]>(
    () => [
      { key: "pools", label: t("tab.pools"), content: () => <PoolsCard fsid={fsid} /> },
      {
        key: "contents",
        label: t("tab.contents"),
        content: () => (
          <Suspense>
            <ClusterContents fsid={fsid} />
          </Suspense>
        ),
      },
      { key: "profiles", label: t("tab.profiles"), content: () => <ProfilesCard fsid={fsid} /> },
      { key: "past", label: t("tab", { ns: "past" }), content: () => <PastTab subject="pools" /> },
    ],
    [t, fsid],
  );
  useCommands(
    useMemo(
      () =>
        canWrite
          ? [
              { id: "pool.create", label: t("createTitle"), icon: "plus", run: () => void sheets.create() },
              {
                id: "profile.create",
                label: t("profile.createTitle"),
                icon: "plus",
                run: () => sheets.createProfile(),
              },
            ]
          : NO_COMMANDS,
      [canWrite, sheets, t],
    ),
  );
  return (
    <Page
      page="pools"
      lead={t("lead")}
      actions={canWrite && <NewButton run={(from) => void sheets.create(from)}>{t("create")}</NewButton>}
    >
      <TabbedView label={t("title")} tabs={tabs} />
    </Page>
  );
}

function PoolsCard({ fsid }: { fsid: string }) {
  const { t } = useTranslation("pools");
  const query = useQuery(queries.pools(fsid));
  return (
    <Card title={t("tab.pools")} query={query} lines={8} titleHidden>
      {(rows) => <Pools fsid={fsid} rows={rows} />}
    </Card>
  );
}

function Pools({ fsid, rows }: { fsid: string; rows: PoolRow[] }) {
  const { t } = useTranslation("pools");
  const format = useFormat();
  const navigate = useNavigate();
  const canWrite = useCanWrite("pool");
  const sheets = usePoolSheets(fsid);
  // Space comes from another call: the table renders without it.
  const df = useQuery(poolQueries.df(fsid)).data?.data;
  const space = useMemo(() => new Map(df?.pools.map((pool) => [pool.id, pool])), [df]);
  const checked = useCheckedPools(fsid, rows);
  const columns = useMemo(() => poolColumns(t, format, space, checked), [t, format, space, checked]);
  const actions = (pool: PoolRow): RowAction[] => [
    editAction(t("edit"), (from) => void sheets.edit(pool, from)),
    { key: "quota", label: t("quota"), run: (from) => sheets.quota(pool, from) },
    { key: "snapshot", label: t("snapshot"), icon: "camera", run: (from) => sheets.snapshot(pool, from) },
    removeAction(t("remove"), (from) => sheets.remove(pool, from)),
  ];
  return (
    <DataTable
      main="pools"
      caption={t("caption")}
      columns={columns}
      rows={rows}
      rowKey={(pool) => pool.id ?? -1}
      rowName={(pool) => pool.name ?? ""}
      onOpen={(pool) => void navigate({ to: `/cluster/${fsid}/pools/${pool.id}` })}
      actions={canWrite ? actions : undefined}
      empty={t("empty")}
    />
  );
}
