import type { TFunction } from "i18next";
import { PageLink } from "@/app/links";
import { type Column, plainColumn } from "@/components/DataTable";
import { Meter } from "@/components/Meter";
import { StateMark } from "@/components/StateMark";
import type { Format } from "@/format/useFormat";
import { labelsOf } from "@/orchestrator/data";
import { HostMark } from "@/orchestrator/marks";
import { BUSY, type HostView, rounded, type Traffic } from "@/hosts/data";
import classes from "@/hosts/Hosts.module.css";
import { AgentMark, Contact, Daemons, DrainMark, HostClock, MaintenanceMark } from "./marks";

/** Only in a cluster with managed hosts. */
export function managedColumns(t: TFunction<"orchestrator">): Column<HostView>[] {
  return [
    {
      key: "managed",
      title: t("host.column.managed"),
      cell: ({ row, managed }) => (
        <span className={classes.daemons} title={managed?.why || undefined}>
          <HostMark host={managed} server={row} />
          {managed && <span className="calamari-quiet">{labelsOf(managed).join(", ")}</span>}
        </span>
      ),
      sort: ({ managed }) => (managed ? [t(`host.status.${managed.status}`), ...managed.labels].join(" ") : ""),
    },
    {
      key: "location",
      title: t("host.column.location"),
      cell: ({ managed }) => managed && Object.values(managed.location).join(", "),
      sort: ({ managed }) => Object.values(managed?.location ?? {}).join(" "),
      extra: true,
    },
  ];
}

/** `fetchedAt`: when the rows were fetched, in epoch milliseconds. */
export function hostColumns(t: TFunction<"hosts">, format: Format, fetchedAt: number): Column<HostView>[] {
  return [
    {
      key: "host",
      title: t("column.host"),
      cell: ({ row }) => <PageLink page="hosts" id={row.fqdn} />,
      sort: ({ row }) => row.fqdn,
    },
    {
      key: "agent",
      title: t("column.agent"),
      cell: ({ row, maintenance, drain, managed }) => (
        <span className={classes.daemons}>
          <AgentMark agent={row.agent} />
          {maintenance && <MaintenanceMark flag={maintenance} />}
          {drain && <DrainMark drain={drain} />}
          {managed?.needs_reboot && <StateMark tone="info">{t("reboot.needed")}</StateMark>}
        </span>
      ),
      sort: ({ row }) =>
        t(row.agent.state === "error" ? "agent.problems" : `agent.${row.agent.state}`, {
          count: row.agent.problems.length,
        }),
    },
    {
      key: "contact",
      title: t("column.contact"),
      cell: ({ row }) => <Contact row={row} fetchedAt={fetchedAt} />,
      sort: ({ row }) => row.last_contact ?? "",
      optional: true,
    },
    {
      key: "daemons",
      title: t("column.daemons"),
      optional: true,
      cell: ({ row }) => <Daemons services={row.services} />,
      sort: ({ row }) => row.services.map(({ type, id }) => `${type}.${id}`).join(" "),
    },
    {
      key: "fill",
      title: t("column.fill"),
      cell: ({ fill, fullest }) =>
        fill !== null && (
          <span title={fullest === null ? undefined : t("fullest", { fill: format.percent(fullest) })}>
            <Meter ratio={fill} label={format.percent(fill)} />
          </span>
        ),
      sort: ({ fill }) => fill ?? -1,
      optional: true,
    },
    {
      key: "cpu",
      title: t("column.cpu"),
      cell: ({ cpu }) => cpu !== null && <Busy ratio={cpu} format={format} />,
      sort: ({ cpu }) => cpu ?? -1,
      end: true,
      optional: true,
    },
    {
      key: "memory",
      title: t("column.memory"),
      cell: ({ memory }) => memory !== null && <Busy ratio={memory} format={format} />,
      sort: ({ memory }) => memory ?? -1,
      end: true,
      optional: true,
    },
    {
      key: "load",
      title: t("column.load"),
      cell: ({ load }) => load !== null && format.number(rounded(load)),
      sort: ({ load }) => load ?? -1,
      end: true,
      // With it the menu would be off a laptop's screen.
      extra: true,
    },
    {
      key: "network",
      title: t("column.network"),
      cell: ({ traffic }) =>
        traffic && <span title={trafficText(traffic, t, format)}>{format.rate(traffic.received + traffic.sent)}</span>,
      sort: ({ traffic }) => (traffic ? traffic.received + traffic.sent : -1),
      end: true,
      optional: true,
    },
    {
      key: "clock",
      title: t("column.clock"),
      cell: ({ row }) => row.clock_ahead !== null && <HostClock ahead={row.clock_ahead} />,
      sort: ({ row }) => (row.clock_ahead === null ? -1 : Math.abs(row.clock_ahead)),
      end: true,
      optional: true,
    },
    plainColumn("version", t("column.version"), ({ row }) => row.ceph_version, { extra: true }),
    plainColumn("kernel", t("column.kernel"), ({ managed }) => managed?.kernel, { extra: true }),
    plainColumn("agentVersion", t("column.agentVersion"), ({ row }) => row.agent.version, { extra: true }),
    {
      key: "boot",
      title: t("column.boot"),
      cell: ({ row }) => row.boot_time && format.full(row.boot_time),
      sort: ({ row }) => row.boot_time ?? "",
      extra: true,
    },
  ];
}

/** A number is enough as long as it is no reason to worry; bars would push the menu off a laptop's screen. */
function Busy({ ratio, format }: { ratio: number; format: Format }) {
  if (ratio < BUSY.warn) return format.percent(ratio);
  return <StateMark tone="warn">{format.percent(ratio)}</StateMark>;
}

export function trafficText({ received, sent }: Traffic, t: TFunction<"hosts">, format: Format): string {
  return t("traffic", { received: format.rate(received), sent: format.rate(sent) });
}
