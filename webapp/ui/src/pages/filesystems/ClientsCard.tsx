import { Alert } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { Card } from "@/components/Card";
import { Cut } from "@/components/Cut";
import { type Column, DataTable, numberColumn, plainColumn } from "@/components/DataTable";
import { DirectoryLink, HostLink, ObjectLink } from "@/components/ObjectLink";
import { StateMark } from "@/components/StateMark";
import { Icon } from "@/icons";
import { type ClientRow, fsQueries, useFsContext } from "./data";
import { clientActions } from "./sheets";

const nameOf = (row: ClientRow) => `client.${row.client_id}`;

/** The clients of all file systems, or of one. */
export function ClientsCard({ filesystem }: { filesystem?: string }) {
  const context = useFsContext();
  const { t, fsid, format } = context;
  const query = useQuery(fsQueries.clients(fsid, filesystem));
  const columns = useMemo<Column<ClientRow>[]>(() => {
    const column = plainColumn<ClientRow>;
    const root = (row: ClientRow) => `${row.filesystem}:${row.root ?? ""}`;
    return [
      {
        ...column("client", t("column.client"), nameOf),
        cell: (row) =>
          row.state === "open" ? nameOf(row) : <StateMark tone="warn">{`${nameOf(row)} (${row.state})`}</StateMark>,
      },
      {
        ...column("host", t("column.host"), (row) => row.hostname ?? row.address),
        cell: (row) => <HostLink name={row.hostname ?? row.address} />,
      },
      {
        ...column("user", t("column.user"), (row) => row.user),
        cell: (row) => <ObjectLink kind="cephx_user" id={row.user} />,
        optional: true,
      },
      {
        ...column("root", t("column.root"), (row) => row.subvolume ?? root(row)),
        cell: (row) =>
          row.subvolume ? (
            <ObjectLink kind="subvolume" id={row.subvolume} />
          ) : (
            <DirectoryLink filesystem={row.filesystem} path={row.root ?? "/"} />
          ),
      },
      {
        ...column("mount", t("column.mountPoint"), (row) => row.mount_point),
        cell: (row) => <Cut title={row.mount_point ?? ""} />,
        optional: true,
      },
      { ...column("version", t("column.version"), (row) => `${row.type} ${row.version ?? ""}`), extra: true },
      { ...column("address", t("column.address"), (row) => row.address), extra: true },
      numberColumn("caps", t("column.caps"), (row) => row.caps, format.number, { optional: true }),
      numberColumn("load", t("column.load"), (row) => row.request_load, format.number),
    ];
  }, [t, format]);
  return (
    <Card title={t("tab.clients")} titleHidden query={query}>
      {(rows, { stale }) => (
        <div className="calamari-stack">
          {stale && (
            <Alert role="note" color="orange" variant="light" icon={<Icon name="warning" />}>
              {t("incomplete")}
            </Alert>
          )}
          <DataTable
            main="filesystems-clients"
            caption={t("tab.clients")}
            columns={columns}
            rows={rows}
            rowKey={(row) => `${row.filesystem}/${row.client_id}`}
            rowName={nameOf}
            actions={(row) => clientActions(context, row)}
            empty={t(stale ? "empty.knownClients" : "empty.clients")}
          />
        </div>
      )}
    </Card>
  );
}
