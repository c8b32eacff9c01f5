import { Button, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import type { TFunction } from "i18next";
import { useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import { Card } from "@/components/Card";
import { type Column, DataTable } from "@/components/DataTable";
import { Hint } from "@/components/Hint";
import { Meter } from "@/components/Meter";
import { HostLink, Links } from "@/components/ObjectLink";
import { openSheet } from "@/components/sheets";
import { StateMark } from "@/components/StateMark";
import { useCanWrite } from "@/components/useCan";
import { type Format, useFormat } from "@/format/useFormat";
import { type DeviceRow, deviceQueries, isMonitored, switchMonitoring } from "./data";
import { DeviceHealthCard } from "./DeviceHealthCard";

interface Props {
  fsid: string;
  /** Which of the cluster's disks: those of an OSD or of a host. */
  of: { daemon: string } | { server: string };
}

/** The disks that Ceph knows for a daemon or host, and the health of the selected one. */
export function Devices({ fsid, of }: Props) {
  const { t } = useTranslation("devices");
  const format = useFormat();
  const query = useQuery(deviceQueries.all(fsid));
  const [chosen, setChosen] = useState<string | null>(null);
  const columns = useMemo(() => deviceColumns(t, format, setChosen), [t, format]);
  const found =
    query.data?.data.filter((row) =>
      "daemon" in of ? row.daemons.includes(of.daemon) : row.servers.includes(of.server),
    ) ?? [];
  // Of a single one there is nothing to choose.
  const shown = found.length === 1 ? found[0]!.id : found.find(({ id }) => id === chosen)?.id;
  return (
    <div className="calamari-stack">
      <Card title={t("title")} query={query} lines={3}>
        {() => (
          <>
            <Monitoring fsid={fsid} />
            {found.length === 0 ? (
              <Text size="sm">{t("none")}</Text>
            ) : (
              <DataTable caption={t("title")} columns={columns} rows={found} rowKey={({ id }) => id} empty={null} />
            )}
          </>
        )}
      </Card>
      {shown && <DeviceHealthCard fsid={fsid} id={shown} />}
    </div>
  );
}

/** Without monitoring, Ceph knows the disks but not their health. */
function Monitoring({ fsid }: { fsid: string }) {
  const { t } = useTranslation("devices");
  const canWrite = useCanWrite("config", "update");
  const on = isMonitored(useQuery(deviceQueries.module(fsid)).data?.data);
  if (on === undefined) return null;
  if (on) {
    return <Hint mb="xs">{t("monitoring.on")}</Hint>;
  }
  const ask = (returnTo: HTMLElement) =>
    openSheet({
      actions: [switchMonitoring(fsid, true)],
      title: t("monitoring.title"),
      text: t("monitoring.text"),
      button: t("monitoring.switchOn"),
      headline: t("monitoring.headline"),
      undo: { headline: t("monitoring.offHeadline"), action: switchMonitoring(fsid, false) },
      returnTo,
    });
  return (
    <Text size="sm" mb="xs" component="div">
      <StateMark tone="warn" wrap>
        {t("monitoring.off")}
      </StateMark>{" "}
      {canWrite && (
        <Button size="compact-xs" variant="default" onClick={(event) => ask(event.currentTarget)}>
          {t("monitoring.switchOn")}
        </Button>
      )}
    </Text>
  );
}

function deviceColumns(t: TFunction<"devices">, format: Format, choose: (id: string) => void): Column<DeviceRow>[] {
  return [
    {
      key: "id",
      title: t("column.id"),
      cell: ({ id }) => (
        <button type="button" className="calamari-linkbutton calamari-break" onClick={() => choose(id)}>
          {id}
        </button>
      ),
      sort: ({ id }) => id,
    },
    {
      key: "place",
      title: t("column.place"),
      cell: ({ location }) =>
        location.map(({ host, dev }) => (
          <div key={`${host} ${dev}`}>
            <HostLink name={host} />: {dev}
          </div>
        )),
      sort: ({ location }) => location[0]?.dev ?? "",
    },
    {
      key: "daemons",
      title: t("column.daemons"),
      cell: ({ daemons }) => <Links names={daemons} as={HostLink} />,
      sort: ({ daemons }) => daemons.join(" "),
      optional: true,
    },
    {
      key: "wear",
      title: t("column.wear"),
      cell: ({ wear }) =>
        wear === null ? (
          <span className="calamari-quiet">{t("notReported")}</span>
        ) : (
          <Meter ratio={wear} label={format.percent(wear)} />
        ),
      sort: ({ wear }) => wear ?? -1,
    },
    {
      key: "life",
      title: t("column.lifeExpectancy"),
      cell: (row) => <LifeExpectancy row={row} />,
      sort: (row) => row.fails_after ?? "~",
    },
  ];
}

/** Predictions are only accurate to the day. */
function LifeExpectancy({ row: { fails_after: after, fails_before: before } }: { row: DeviceRow }) {
  const { t } = useTranslation("devices");
  const { day } = useFormat();
  if (!after) return <span className="calamari-quiet">{t("noPrediction")}</span>;
  const from = day(after);
  return before ? t("between", { from, until: day(before) }) : t("after", { from });
}
