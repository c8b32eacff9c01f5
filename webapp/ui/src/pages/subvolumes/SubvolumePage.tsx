import { Alert } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { isNotFound } from "@/api/problem";
import { PageLink, useObjectId } from "@/app/links";
import { ActionButtons } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { Facts } from "@/components/Facts";
import { Missing } from "@/components/Missing";
import { ObjectGate } from "@/components/ObjectGate";
import { ObjectLink } from "@/components/ObjectLink";
import { Page } from "@/components/Page";
import { UsedByCard } from "@/components/UsedByCard";
import { Icon } from "@/icons";
import { DeclaredNote } from "@/storage/DeclaredNote";
import { subvolumeColumns } from "./cells";
import {
  type Context,
  isCloning,
  type SnapshotRow,
  subvolumeQueries,
  type SubvolumeRow,
  useSubvolumeContext,
} from "./data";
import { snapshotActions, subvolumeActions } from "./sheets";
import { UsersCard } from "./UsersCard";

interface Props {
  context: Context;
  row: SubvolumeRow;
}

export default function SubvolumePage() {
  const context = useSubvolumeContext();
  const { t, fsid, go } = context;
  const id = useObjectId();
  const query = useQuery(subvolumeQueries.one(fsid, id));
  const gone = isNotFound(query.error);
  const found = gone ? undefined : query.data?.data;
  const buttons = found && <ActionButtons actions={subvolumeActions(context, found, () => go())} />;
  return (
    <Page page="subvolumes" object={id.replace("/_nogroup/", "/")} actions={buttons}>
      <ObjectGate page="subvolumes" name={id} query={gone ? { isPending: false, error: null } : query} found={found}>
        {(row) => (
          <div className="calamari-stack">
            <Missing parts={[{ what: t("note.reload"), query }]} />
            {row.error && (
              <Alert role="note" color="red" variant="light" icon={<Icon name="error" />}>
                {row.error}
              </Alert>
            )}
            <DeclaredNote kind="subvolumes" id={row.id} />
            <Summary context={context} row={row} />
            {row.path && <UsersCard context={context} row={row} />}
            {row.path && <UsedByCard fsid={fsid} kind="subvolume" id={row.id} />}
            {(row.path || row.state === "snapshot-retained") && <Snapshots context={context} row={row} />}
          </div>
        )}
      </ObjectGate>
    </Page>
  );
}

function Summary({ context, row }: Props) {
  const { t } = context;
  const facts = [
    { label: t("field.filesystem"), value: <ObjectLink kind="filesystem" id={row.filesystem} /> },
    ...subvolumeColumns(context)
      .slice(1)
      .map(({ title, cell }) => ({ label: title, value: cell(row) })),
    { label: t("column.path"), value: row.path && <span className="calamari-break">{row.path}</span> },
    { label: t("column.permissions"), value: row.path && `${row.mode} ${row.uid}:${row.gid}` },
    { label: t("field.isolated"), value: row.path && t(row.namespace_isolated ? "yes" : "no") },
    {
      label: t("column.cloneOf"),
      value: row.clone_of && (
        <ObjectLink kind="subvolume" id={row.clone_of.split("/").slice(0, 3).join("/")}>
          {row.clone_of}
        </ObjectLink>
      ),
    },
  ];
  return (
    <Card title={t("summary")}>
      <Facts facts={facts} />
      {isCloning(row) && typeof row.clone_percent !== "number" && (
        <p className="calamari-quiet">{t("note.noProgress")}</p>
      )}
    </Card>
  );
}

function Snapshots({ context, row }: Props) {
  const { t, fsid } = context;
  const query = useQuery(subvolumeQueries.snapshots(fsid, row.id));
  const columns: Column<SnapshotRow>[] = [
    plainColumn("name", t("field.name"), ({ name }) => name),
    {
      key: "created",
      title: t("column.created"),
      optional: true,
      cell: ({ created }) => created?.slice(0, 19),
      sort: ({ created }) => created ?? "",
    },
    {
      key: "pending",
      title: t("column.pending"),
      cell: ({ pending_clones: clones }) =>
        clones?.map((id) => (
          <div key={id}>
            <PageLink page="subvolumes" id={id} />
          </div>
        )),
    },
  ];
  const schedules = (
    <PageLink page="filesystems" search={{ tab: "schedules", subvolume: row.id }}>
      {t("snapshot.schedules")}
    </PageLink>
  );
  return (
    <Card title={t("snapshot.list")} query={query} actions={schedules}>
      {(rows) => (
        <DataTable
          caption={t("snapshot.list")}
          columns={columns}
          rows={rows}
          rowKey={({ name }) => name}
          actions={(snapshot) => snapshotActions(context, row, snapshot)}
          empty={t("empty.snapshots")}
        />
      )}
    </Card>
  );
}
