import { Alert } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { queries } from "@/api/queries";
import { PageLink, useObjectId } from "@/app/links";
import { ActionButtons } from "@/components/buttons";
import { Card } from "@/components/Card";
import { HostLink, Links, PoolLink } from "@/components/ObjectLink";
import { UsedByCard } from "@/components/UsedByCard";
import { DataTable } from "@/components/DataTable";
import { Facts } from "@/components/Facts";
import { ObjectGate } from "@/components/ObjectGate";
import { Page } from "@/components/Page";
import { StateMark } from "@/components/StateMark";
import { TabbedView } from "@/components/TabbedView";
import { ObjectGraphs } from "@/graphs/ObjectGraphs";
import { Icon } from "@/icons";
import { State, Unknown } from "./cells";
import { ClientsCard } from "./ClientsCard";
import { type Context, type FilesystemRow, fsQueries, useFsContext } from "./data";
import { DirectoriesCard } from "./DirectoriesCard";
import { SchedulesCard } from "./SchedulesCard";
import { filesystemActions } from "./sheets";

export default function FilesystemPage() {
  const context = useFsContext();
  const { t, fsid } = context;
  const id = useObjectId();
  const query = useQuery(fsQueries.filesystems(fsid));
  const found = query.data?.data.find((row) => row.id === id);
  const buttons = found && <ActionButtons actions={filesystemActions(context, found)} />;
  return (
    <Page page="filesystems" object={id} summary={found && <State row={found} />} actions={buttons}>
      <ObjectGate page="filesystems" name={id} query={query} found={found}>
        {(row) => (
          <TabbedView
            label={id}
            tabs={[
              {
                key: "summary",
                label: t("tab.summary"),
                content: () => (
                  <Card title={t("tab.summary")} titleHidden query={query}>
                    {() => <Summary context={context} row={row} />}
                  </Card>
                ),
              },
              { key: "directories", label: t("tab.directories"), content: () => <DirectoriesCard filesystem={id} /> },
              {
                key: "clients",
                label: t("tab.clients"),
                hint: row.clients || null,
                content: () => <ClientsCard filesystem={id} />,
              },
              {
                key: "used",
                label: t("tab.usedBy"),
                content: () => <UsedByCard fsid={fsid} kind="filesystem" id={id} />,
              },
              { key: "schedules", label: t("tab.schedules"), content: () => <SchedulesCard filesystem={id} /> },
              { key: "graphs", label: t("tab.graphs"), content: () => <Graphs context={context} row={row} /> },
            ]}
          />
        )}
      </ObjectGate>
    </Page>
  );
}

function Summary({ context: { t, format }, row }: { context: Context; row: FilesystemRow }) {
  const bytes = (size: number | null | undefined) => (size == null ? <Unknown /> : format.bytes(size));
  return (
    <div className="calamari-stack">
      {row.state !== "active" && (
        <Alert role="note" color="orange" variant="light" icon={<Icon name="warning" />}>
          {t(`why.${row.state}`)}
        </Alert>
      )}
      <Facts
        facts={[
          { label: t("column.used"), value: bytes(row.used_bytes) },
          { label: t("column.available"), value: bytes(row.available_bytes) },
          { label: t("field.metadataPool"), value: <PoolLink name={row.metadata_pool} /> },
          { label: t("field.dataPools"), value: <Links names={row.data_pools} as={PoolLink} /> },
          {
            label: t("related.subvolumes"),
            value: (
              <PageLink page="subvolumes" search={{ filesystem: row.id }}>
                {t("related.showSubvolumes")}
              </PageLink>
            ),
          },
          {
            label: t("related.exports"),
            value: (
              <PageLink page="nfs" search={{ filesystem: row.id }}>
                {t("related.showExports")}
              </PageLink>
            ),
          },
          { label: t("field.maxMds"), value: row.max_mds },
          {
            label: t("column.standbys"),
            value:
              row.standbys.length > 0 ? (
                <Links names={row.standbys.map((name) => `mds.${name}`)} as={HostLink} />
              ) : (
                t("none")
              ),
          },
          { label: t("field.replay"), value: t(row.standby_replay ? "on" : "off") },
        ]}
      />
      <DataTable
        caption={t("column.ranks")}
        columns={[
          { key: "rank", title: t("column.rank"), cell: ({ rank }) => rank },
          {
            key: "state",
            title: t("column.state"),
            cell: ({ state }) =>
              state === "active" ? (
                <StateMark tone="ok">{state}</StateMark>
              ) : (
                <StateMark tone="warn">{state}</StateMark>
              ),
          },
          {
            key: "daemon",
            title: t("column.daemon"),
            cell: ({ daemon }) => daemon && <HostLink name={`mds.${daemon}`} />,
          },
          {
            key: "replay",
            title: t("field.replay"),
            optional: true,
            cell: ({ standby_replay: follower }) => follower && <HostLink name={`mds.${follower}`} />,
          },
        ]}
        rows={row.ranks}
        rowKey={({ rank }) => rank}
        empty={t("empty.ranks")}
      />
    </div>
  );
}

/** Client I/O goes to the default data pool, and metadata requests go to the active daemons. */
function Graphs({ context: { t, fsid }, row }: { context: Context; row: FilesystemRow }) {
  const pool = useQuery(queries.pools(fsid)).data?.data.find(({ name }) => name === row.data_pools[0]);
  const daemon = row.ranks[0]?.daemon;
  const more = daemon ? ({ scope: "mds", object: daemon } as const) : undefined;
  return (
    <div className="calamari-stack">
      <div className="calamari-quiet">{t("graphsOf", { pool: row.data_pools[0] })}</div>
      <ObjectGraphs
        fsid={fsid}
        {...(pool
          ? { scope: "pool", object: String(pool.id), more }
          : (more ?? { scope: "mds", object: null, only: [] }))}
        title={t("tab.graphs")}
      />
    </div>
  );
}
