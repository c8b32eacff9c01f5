import { Alert, Group, NativeSelect } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { keys } from "@/api/keys";
import { PageLink } from "@/app/links";
import { order, text, useUrlState } from "@/app/urlState";
import { NewButton, PageButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable, numberColumn } from "@/components/DataTable";
import { FreshRead } from "@/components/FreshRead";
import { Page } from "@/components/Page";
import { ifOffered } from "@/components/RowMenu";
import { type Tab, TabbedView } from "@/components/TabbedView";
import { useServerList } from "@/components/useServerList";
import { useNow } from "@/format/useNow";
import { Icon } from "@/icons";
import { subvolumeColumns } from "./cells";
import {
  type Context,
  type GroupRow,
  KEEP_WATCHED,
  subvolumeQueries,
  type SubvolumeRow,
  useSubvolumeContext,
} from "./data";
import { bulkActions, createGroup, createSubvolume, groupActions, subvolumeActions } from "./sheets";

const SORTED = ["id", "state", "used_bytes", "quota_bytes", "used_percent", "owner.name", "data_pool", "measured_at"];
const SEARCH = { find: text(), sort: order(SORTED), filesystem: text() };
/** Milliseconds. */
const TYPING = 150;

export default function SubvolumesPage() {
  const context = useSubvolumeContext();
  const { t, fsid, can } = context;
  const known = useQuery(subvolumeQueries.filesystems(fsid)).data?.data;
  const filesystems = known?.map(({ id }) => id) ?? [];
  const tabs: Tab[] = [
    {
      key: "subvolumes",
      label: t("tab.subvolumes"),
      content: () => <List context={context} filesystems={filesystems} />,
    },
    { key: "groups", label: t("tab.groups"), content: () => <Groups context={context} /> },
  ];
  const buttons = (
    <Group gap="xs">
      <PageButton run={(from) => createGroup(context, filesystems, from)}>{t("group.create")}</PageButton>
      <NewButton run={(from) => createSubvolume(context, filesystems, from)}>{t("create.title")}</NewButton>
    </Group>
  );
  return (
    <Page page="subvolumes" lead={t("lead")} actions={filesystems.length > 0 && can("cephfs", "create") && buttons}>
      {known?.length === 0 ? (
        <Card title={t("noFilesystem.title")}>
          <PageLink page="filesystems">{t("noFilesystem.link")}</PageLink>
        </Card>
      ) : (
        <TabbedView label={t("tab.subvolumes")} tabs={tabs} />
      )}
    </Page>
  );
}

/** The server sorts, filters and pages it. */
function List({ context, filesystems }: { context: Context; filesystems: string[] }) {
  const { t, fsid, go } = context;
  const [{ find, sort, filesystem }, set] = useUrlState(SEARCH);
  const [search] = useDebouncedValue(find, TYPING);
  const [key, path] = [[...keys.resource(fsid, "subvolume"), "list"], `/api/v2/cluster/${fsid}/subvolume`];
  const { rows, remote, query } = useServerList<SubvolumeRow>(
    key,
    path,
    { search, sort, filesystem },
    { every: KEEP_WATCHED },
  );
  const columns = useMemo(() => subvolumeColumns(context), [context]);
  const filter = (
    <NativeSelect
      size="xs"
      aria-label={t("field.filesystem")}
      value={filesystem}
      onChange={(event) => set({ filesystem: event.currentTarget.value })}
      data={[{ value: "", label: t("filter.filesystem") }, ...new Set([...filesystems, filesystem].filter(Boolean))]}
    />
  );
  return (
    <div className="calamari-stack">
      {query.data?.stale && <Stale context={context} since={query.data.confirmedAt ?? query.data.fetchedAt} />}
      <Card title={t("tab.subvolumes")} titleHidden query={query} lines={8}>
        {() => (
          <DataTable
            main="subvolumes"
            caption={t("tab.subvolumes")}
            columns={columns}
            rows={rows}
            rowKey={({ id }) => id}
            onOpen={({ id }) => go(id)}
            actions={(row) => subvolumeActions(context, row)}
            bulk={ifOffered((chosen: SubvolumeRow[]) => bulkActions(context, chosen))}
            remote={remote}
            empty={t("empty.subvolumes")}
            toolbar={
              <>
                {filter}
                <FreshRead path={path} queryKey={key} details={query.data?.details} />
              </>
            }
            maxHeight="max(20rem, calc(100dvh - 18rem))"
          />
        )}
      </Card>
    </div>
  );
}

function Stale({ context: { t, format }, since }: { context: Context; since: string | number }) {
  const now = useNow();
  return (
    <Alert role="note" color="orange" variant="light" icon={<Icon name="clock" />}>
      {t("note.stale", { age: format.age(since, now) })}
    </Alert>
  );
}

function Groups({ context }: { context: Context }) {
  const { t, fsid, format } = context;
  const query = useQuery(subvolumeQueries.groups(fsid));
  const columns: Column<GroupRow>[] = [
    {
      key: "id",
      title: t("field.group"),
      sort: ({ id }) => id,
      cell: ({ id }) => (
        <PageLink page="subvolumes" search={{ find: `${id}/` }}>
          {id}
        </PageLink>
      ),
    },
    numberColumn("count", t("tab.subvolumes"), (row) => row.subvolumes, format.number),
  ];
  return (
    <Card title={t("tab.groups")} titleHidden query={query}>
      {(rows) => (
        <DataTable
          caption={t("tab.groups")}
          columns={columns}
          rows={rows}
          rowKey={({ id }) => id}
          actions={(row) => groupActions(context, row)}
          empty={t("empty.groups")}
        />
      )}
    </Card>
  );
}
