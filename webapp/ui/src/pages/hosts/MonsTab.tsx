import { useQuery } from "@tanstack/react-query";
import type { TFunction } from "i18next";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import type { MonRow } from "@/api/types";
import { PageLink, useFsid } from "@/app/links";
import { Card } from "@/components/Card";
import { type Column, DataTable, numberColumn, plainColumn } from "@/components/DataTable";
import { Hint } from "@/components/Hint";
import type { RowAction } from "@/components/RowMenu";
import { StateMark } from "@/components/StateMark";
import { useCanWrite } from "@/components/useCan";
import { type Format, useFormat } from "@/format/useFormat";
import { daemonActions } from "@/orchestrator/daemons";
import { orchestrator } from "@/orchestrator/data";
import { useOrchestrated } from "@/orchestrator/useOrchestrated";
import { hostQueries, type MgrRow, type MonMetadataRow } from "@/hosts/data";

/** A monitor with its metadata. */
interface MonView {
  row: MonRow;
  metadata: MonMetadataRow | undefined;
}

export function MonsTab() {
  const { t } = useTranslation("hosts");
  const fsid = useFsid();
  const mons = useQuery(queries.mons(fsid));
  // Queried from the monitors: without quorum it fails, and the table is shown without it.
  const metadataRows = useQuery(hostQueries.monMetadata(fsid)).data?.data;
  const mgrs = useQuery(hostQueries.mgrs(fsid));
  const actions = useDaemonMenus(fsid);
  return (
    <div className="calamari-stack">
      <Card title={t("mons.title")} query={mons} lines={5} summary={mons.data && <Quorum rows={mons.data.data} />}>
        {(rows) => <Mons rows={rows} metadataRows={metadataRows} actions={actions} />}
      </Card>
      <Card title={t("mgrs.title")} query={mgrs} lines={2}>
        {(rows) => <Mgrs rows={rows} actions={actions} />}
      </Card>
    </div>
  );
}

/** A daemon's actions by its name, in a cluster with managed hosts. */
function useDaemonMenus(fsid: string): ((name: string) => RowAction[]) | undefined {
  const { t } = useTranslation("orchestrator");
  const orchestrated = useOrchestrated(fsid);
  const canWrite = useCanWrite("orchestrator", "update");
  const rows = useQuery({ ...orchestrator.daemons(fsid), enabled: orchestrated }).data?.data;
  if (!rows || !canWrite) return undefined;
  return (name) => rows.filter(({ id }) => id === name).flatMap((daemon) => daemonActions(fsid, daemon, t));
}

interface Menus {
  actions: ReturnType<typeof useDaemonMenus>;
}

function Quorum({ rows }: { rows: MonRow[] }) {
  const { t } = useTranslation("hosts");
  const inside = rows.filter((mon) => mon.in_quorum).length;
  const values = { inside, total: rows.length };
  if (inside * 2 <= rows.length) {
    return <StateMark tone="err">{t("mons.noMajority", values)}</StateMark>;
  }
  const spare = inside - Math.floor(rows.length / 2) - 1;
  return (
    <StateMark tone={inside < rows.length ? "warn" : "ok"}>{t("mons.quorum", { ...values, count: spare })}</StateMark>
  );
}

function Mons({ rows, metadataRows, actions }: { rows: MonRow[]; metadataRows: MonMetadataRow[] | undefined } & Menus) {
  const { t } = useTranslation("hosts");
  const format = useFormat();
  const views = useMemo(() => {
    const metadata = new Map(metadataRows?.map((one) => [one.name, one]));
    return rows.toSorted((a, b) => a.rank - b.rank).map((row) => ({ row, metadata: metadata.get(row.name) }));
  }, [rows, metadataRows]);
  const columns = useMemo(() => monColumns(t, format), [t, format]);
  return (
    <DataTable
      main="mons"
      caption={t("mons.caption")}
      columns={columns}
      rows={views}
      rowKey={({ row }) => row.name}
      rowName={({ row }) => `mon.${row.name}`}
      actions={actions && (({ row }) => actions(`mon.${row.name}`))}
      empty={t("mons.empty")}
    />
  );
}

function monColumns(t: TFunction<"hosts">, format: Format): Column<MonView>[] {
  return [
    { key: "name", title: t("mons.name"), cell: ({ row }) => `mon.${row.name}`, sort: ({ row }) => row.name },
    {
      key: "state",
      title: t("mons.state"),
      cell: ({ row }) => (
        <StateMark tone={row.in_quorum ? "ok" : "err"}>
          {t(row.leader ? "mons.leader" : row.in_quorum ? "mons.inside" : "mons.outside")}
        </StateMark>
      ),
      sort: ({ row }) => (row.leader ? 0 : row.in_quorum ? 1 : 2),
    },
    plainColumn("rank", t("mons.rank"), ({ row }) => row.rank, { end: true, optional: true }),
    {
      key: "host",
      title: t("column.host"),
      cell: ({ row, metadata }) => <HostLink server={row.server} name={metadata?.hostname} />,
      sort: ({ row, metadata }) => row.server ?? metadata?.hostname ?? "",
    },
    {
      key: "clock",
      title: t("mons.clock"),
      cell: ({ metadata }) => metadata && <Clock metadata={metadata} />,
      sort: ({ metadata }) => Math.abs(metadata?.skew ?? -1),
      optional: true,
    },
    {
      key: "latency",
      title: t("mons.latency"),
      cell: ({ metadata }) =>
        metadata &&
        metadata.latency !== null &&
        t("mons.milliseconds", { number: format.number(metadata.latency * 1000) }),
      sort: ({ metadata }) => metadata?.latency ?? -1,
      end: true,
      optional: true,
    },
    numberColumn("sessions", t("mons.sessions"), ({ metadata }) => metadata?.sessions, format.number, {
      optional: true,
    }),
    plainColumn("version", t("column.version"), ({ metadata }) => metadata?.version, { optional: true }),
    {
      key: "addresses",
      title: t("mons.addresses"),
      cell: ({ row, metadata }) => <span className="calamari-code calamari-break">{metadata?.addrs ?? row.addr}</span>,
      sort: ({ row }) => row.addr,
      optional: true,
    },
    plainColumn("os", t("fact.os"), ({ metadata }) => metadata?.os, { extra: true }),
    plainColumn("kernel", t("fact.kernel"), ({ metadata }) => metadata?.kernel, { extra: true }),
    numberColumn("memory", t("fact.memory"), ({ metadata }) => metadata?.memory, format.bytes, { extra: true }),
  ];
}

/** How far the clock is from the leader's; a monitor outside the quorum is not measured. */
function Clock({ metadata: { skew, clock } }: { metadata: MonMetadataRow }) {
  const { t } = useTranslation("hosts");
  const format = useFormat();
  if (skew === null) return <span className="calamari-quiet">{t("mons.notMeasured")}</span>;
  const apart = t("mons.milliseconds", { number: format.number(skew * 1000) });
  if (clock === "HEALTH_OK") return apart;
  return (
    <StateMark tone="warn" icon="clock">
      {apart}
    </StateMark>
  );
}

/** A host without an agent has only the name that its daemon calls it. */
function HostLink({ server, name }: { server: string | null; name: string | null | undefined }) {
  if (!server) return name ?? null;
  return <PageLink page="hosts" id={server} />;
}

function Mgrs({ rows, actions }: { rows: MgrRow[] } & Menus) {
  const { t } = useTranslation("hosts");
  const columns = useMemo<Column<MgrRow>[]>(
    () => [
      { key: "name", title: t("mgrs.name"), cell: ({ name }) => `mgr.${name}` },
      { key: "state", title: t("mons.state"), cell: (row) => <MgrMark row={row} /> },
      {
        key: "host",
        title: t("column.host"),
        cell: ({ server, hostname }) => <HostLink server={server} name={hostname} />,
      },
      { key: "version", title: t("column.version"), cell: ({ version }) => version, optional: true },
      {
        key: "address",
        title: t("mons.addresses"),
        cell: ({ addr }) => <span className="calamari-code">{addr}</span>,
        optional: true,
      },
    ],
    [t],
  );
  return (
    <>
      <DataTable
        caption={t("mgrs.caption")}
        columns={columns}
        rows={rows}
        rowKey={({ name }) => name}
        rowName={({ name }) => `mgr.${name}`}
        actions={actions && (({ name }) => actions(`mgr.${name}`))}
        empty={t("mgrs.empty")}
      />
      {rows.length === 1 && <Hint mt="xs">{t("mgrs.alone")}</Hint>}
    </>
  );
}

function MgrMark({ row: { active, available } }: { row: MgrRow }) {
  const { t } = useTranslation("hosts");
  if (!active) {
    return (
      <StateMark tone="quiet" icon="clock">
        {t("mgrs.standby")}
      </StateMark>
    );
  }
  return (
    <StateMark tone={available ? "ok" : "warn"} icon={available ? "ok" : "running"}>
      {t(available ? "mgrs.active" : "mgrs.starting")}
    </StateMark>
  );
}
