import { Alert, Button, Group } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useObjectId } from "@/app/links";
import { Card } from "@/components/Card";
import { UsedByCard } from "@/components/UsedByCard";
import { DataTable } from "@/components/DataTable";
import { Facts } from "@/components/Facts";
import { ObjectGate } from "@/components/ObjectGate";
import { Page } from "@/components/Page";
import { StateMark } from "@/components/StateMark";
import { TabbedView } from "@/components/TabbedView";
import { Icon } from "@/icons";
import { State, Unknown } from "./cells";
import { ClientsCard } from "./ClientsCard";
import { type Context, useFsContext } from "./context";
import { type FilesystemRow, fsQueries } from "./data";
import { DirectoriesCard } from "./DirectoriesCard";
import { SchedulesCard } from "./SchedulesCard";
import { filesystemActions } from "./sheets";

export default function FilesystemPage() {
  const context = useFsContext();
  const { t, fsid } = context;
  const id = useObjectId();
  const query = useQuery(fsQueries.filesystems(fsid));
  const found = query.data?.data.find((row) => row.id === id);
  const buttons = found && (
    <Group gap="xs">
      {filesystemActions(context, found).map(({ key, label, icon, run }) => (
        <Button key={key} size="xs" variant="default" leftSection={icon && <Icon name={icon} size={14} />} onClick={(event) => run(event.currentTarget)}>
          {label}
        </Button>
      ))}
    </Group>
  );
  return (
    <Page page="filesystems" object={id} summary={found && <State row={found} />} actions={buttons}>
      <ObjectGate page="filesystems" name={id} query={query} found={found}>
        {(row) => (
          <TabbedView
            label={id}
            tabs={[
              { key: "summary", label: t("tab.summary"), content: () => <Card title={t("tab.summary")} titleHidden query={query}>{() => <Summary context={context} row={row} />}</Card> },
              { key: "directories", label: t("tab.directories"), content: () => <DirectoriesCard filesystem={id} /> },
              { key: "clients", label: t("tab.clients"), hint: row.clients || null, content: () => <ClientsCard filesystem={id} /> },
              { key: "used", label: t("tab.usedBy"), content: () => <UsedByCard fsid={fsid} kind="filesystem" id={id} /> },
              { key: "schedules", label: t("tab.schedules"), content: () => <SchedulesCard filesystem={id} /> },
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
          { label: t("field.metadataPool"), value: row.metadata_pool },
          { label: t("field.dataPools"), value: row.data_pools.join(", ") },
          { label: t("field.maxMds"), value: row.max_mds },
          { label: t("column.standbys"), value: row.standbys.map((name) => `mds.${name}`).join(", ") || t("none") },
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
            cell: ({ state }) => (state === "active" ? <StateMark tone="ok" icon="ok">{state}</StateMark> : <StateMark tone="warn" icon="warning">{state}</StateMark>),
          },
          { key: "daemon", title: t("column.daemon"), cell: ({ daemon }) => daemon && `mds.${daemon}` },
          { key: "replay", title: t("field.replay"), optional: true, cell: ({ standby_replay: follower }) => follower && `mds.${follower}` },
        ]}
        rows={row.ranks}
        rowKey={({ rank }) => rank}
        empty={t("empty.ranks")}
      />
    </div>
  );
}
