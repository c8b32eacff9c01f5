import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { type Command, useCommands } from "@/app/commands";
import { PageLink } from "@/app/links";
import { text, useUrlState } from "@/app/urlState";
import { NewButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { Page } from "@/components/Page";
import { type Tab, TabbedView } from "@/components/TabbedView";
import { State, Unknown } from "./cells";
import { ClientsCard } from "./ClientsCard";
import { type Context, type FilesystemRow, fsQueries, useFsContext } from "./data";

import { SchedulesCard } from "./SchedulesCard";
import { createFilesystem, filesystemActions } from "./sheets";

const SEARCH = { subvolume: text() };

export default function FilesystemsPage() {
  const context = useFsContext();
  const { t, may } = context;
  const [{ subvolume }] = useUrlState(SEARCH);
  const mayCreate = may("create");
  useCommands(
    useMemo<Command[]>(
      () =>
        mayCreate
          ? [{ id: "filesystem.create", label: t("create.title"), icon: "plus", run: () => createFilesystem(context) }]
          : [],
      [mayCreate, context, t],
    ),
  );
  const tabs: Tab[] = [
    { key: "filesystems", label: t("tab.filesystems"), content: () => <Filesystems context={context} /> },
    { key: "clients", label: t("tab.clients"), content: () => <ClientsCard /> },
    {
      key: "schedules",
      label: t("tab.schedules"),
      content: () => <SchedulesCard subvolume={subvolume || undefined} />,
    },
  ];
  return (
    <Page
      page="filesystems"
      lead={t("lead")}
      actions={mayCreate && <NewButton run={(from) => createFilesystem(context, from)}>{t("create.label")}</NewButton>}
    >
      <TabbedView label={t("tab.filesystems")} tabs={tabs} />
    </Page>
  );
}

function Filesystems({ context }: { context: Context }) {
  const { t, fsid, format } = context;

  const query = useQuery(fsQueries.filesystems(fsid));
  const columns = useMemo<Column<FilesystemRow>[]>(() => {
    const active = ({ ranks }: FilesystemRow) => ranks.filter(({ state }) => state === "active").length;
    const bytes = (size: number | null | undefined) => (size == null ? <Unknown /> : format.bytes(size));
    return [
      {
        key: "name",
        title: t("column.name"),
        cell: ({ id }) => <PageLink page="filesystems" id={id} />,
        sort: ({ id }) => id,
      },
      { key: "state", title: t("column.state"), cell: (row) => <State row={row} />, sort: ({ state }) => state },
      {
        key: "ranks",
        title: t("column.ranks"),
        end: true,
        optional: true,
        cell: (row) => t("activeOf", { active: active(row), wanted: row.max_mds }),
        sort: active,
      },
      plainColumn("standbys", t("column.standbys"), ({ standbys }) => standbys.length, { end: true, optional: true }),
      {
        key: "clients",
        title: t("tab.clients"),
        end: true,
        cell: ({ clients }) => clients ?? <Unknown />,
        sort: ({ clients }) => clients ?? -1,
      },
      {
        key: "used",
        title: t("column.used"),
        end: true,
        cell: (row) => bytes(row.used_bytes),
        sort: (row) => row.used_bytes ?? -1,
      },
      {
        key: "available",
        title: t("column.available"),
        end: true,
        optional: true,
        cell: (row) => bytes(row.available_bytes),
        sort: (row) => row.available_bytes ?? -1,
      },
    ];
  }, [t, format]);
  return (
    <Card title={t("tab.filesystems")} titleHidden query={query}>
      {(rows) => (
        <DataTable
          main="filesystems"
          caption={t("tab.filesystems")}
          columns={columns}
          rows={rows}
          rowKey={({ id }) => id}
          onOpen={({ id }) => context.go(id)}
          actions={(row) => filesystemActions(context, row)}
          empty={t("empty.filesystems")}
        />
      )}
    </Card>
  );
}
