import { Alert } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { Card } from "@/components/Card";
import { Cut } from "@/components/Cut";
import { type Column, DataTable } from "@/components/DataTable";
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
    const words = (key: string, title: string, of: (row: ClientRow) => string | null | undefined) => ({
      key,
      title,
      cell: of,
      sort: (row: ClientRow) => of(row) ?? "",
    });
    const root = (row: ClientRow) => `${row.filesystem}:${row.root ?? ""}`;
    return [
      {
        ...words("client", t("column.client"), nameOf),
        cell: (row) =>
          row.state === "open" ? (
            nameOf(row)
          ) : (
            <StateMark tone="warn" icon="warning">{`${nameOf(row)} (${row.state})`}</StateMark>
          ),
      },
      {
        ...words("host", t("column.host"), (row) => row.hostname ?? row.address),
        cell: (row) => <HostLink name={row.hostname ?? row.address} />,
      },
      {
        ...words("user", t("column.user"), (row) => row.user),
        cell: (row) => <ObjectLink kind="cephx_user" id={row.user} />,
        optional: true,
      },
      {
        ...words("root", t("column.root"), (row) => row.subvolume ?? root(row)),
        cell: (row) =>
          row.subvolume ? (
            <ObjectLink kind="subvolume" id={row.subvolume} />
          ) : (
            <DirectoryLink filesystem={row.filesystem} path={row.root ?? "/"} />
          ),
      },
      {
        ...words("mount", t("column.mountPoint"), (row) => row.mount_point),
        cell: (row) => <Cut title={row.mount_point ?? ""} />,
        optional: true,
      },
      { ...words("version", t("column.version"), (row) => `${row.type} ${row.version ?? ""}`), extra: true },
      { ...words("address", t("column.address"), (row) => row.address), extra: true },
      {
        key: "caps",
        title: t("column.caps"),
        end: true,
        optional: true,
        cell: (row) => format.number(row.caps),
        sort: (row) => row.caps,
      },
      {
        key: "load",
        title: t("column.load"),
        end: true,
        cell: (row) => format.number(row.request_load),
        sort: (row) => row.request_load,
      },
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
