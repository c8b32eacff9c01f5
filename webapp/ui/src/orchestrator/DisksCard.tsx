import { SegmentedControl } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import type { TFunction } from "i18next";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { PageLink } from "@/app/links";
import { choice, useUrlState } from "@/app/urlState";
import { Ago } from "@/components/Ago";
import { Card } from "@/components/Card";
import { type Column, DataTable } from "@/components/DataTable";
import { StateMark } from "@/components/StateMark";
import { type Format, useFormat } from "@/format/useFormat";
import { type DiskRow, orchestrator } from "./data";
import { isFree, useDiskSheets } from "./diskSheets";
import { WhyNoCommands } from "./ForeignNote";

const SHOWN = ["all", "free", "used", "unfit"] as const;
const SEARCH = { show: choice(SHOWN, "all") };

interface Props {
  fsid: string;
  /** Only those of this host. */
  host?: string;
}

/** The disks of managed hosts: their contents, or why they are unavailable. */
export default function DisksCard({ fsid, host }: Props) {
  const { t } = useTranslation("orchestrator");
  const query = useQuery(orchestrator.disks(fsid));
  return (
    <Card
      title={t(host === undefined ? "disk.title" : "disk.titleOfHost")}
      query={query}
      lines={6}
      titleHidden={host === undefined}
    >
      {(rows) => (
        <Disks
          fsid={fsid}
          rows={host === undefined ? rows : rows.filter((disk) => disk.host === host)}
          ofOne={host !== undefined}
        />
      )}
    </Card>
  );
}

function Disks({ fsid, rows, ofOne }: { fsid: string; rows: DiskRow[]; ofOne: boolean }) {
  const { t } = useTranslation("orchestrator");
  const format = useFormat();
  const sheets = useDiskSheets(fsid);
  const hosts = useQuery(orchestrator.hosts(fsid)).data?.data;
  const [{ show }, set] = useUrlState(SEARCH);
  const of = (group: (typeof SHOWN)[number]) =>
    group === "all" ? rows : rows.filter((disk) => groupOf(disk) === group);
  const foreign = rows.some(({ checked_at: time }) => time);
  const columns = useMemo(() => {
    const fqdns = new Map(hosts?.map(({ name, fqdn }) => [name, fqdn]));
    return diskColumns(fsid, fqdns, t, format).filter(
      ({ key }) => (!ofOne || key !== "host") && (foreign || key !== "checked"),
    );
  }, [fsid, hosts, t, format, ofOne, foreign]);
  return (
    <DataTable
      main="disks"
      caption={t("disk.title")}
      columns={columns}
      rows={of(show)}
      rowKey={({ id }) => id}
      actions={sheets.actionsOf}
      bulk={sheets.bulk}
      empty={t(rows.length === 0 ? "disk.empty" : "disk.noneSo")}
      toolbar={
        <SegmentedControl
          size="xs"
          aria-label={t("disk.show")}
          value={show}
          onChange={(value) => set({ show: value as (typeof SHOWN)[number] })}
          data={SHOWN.map((value) => ({ value, label: t(`disk.group.${value}`, { count: of(value).length }) }))}
        />
      }
    />
  );
}

function groupOf(disk: DiskRow): (typeof SHOWN)[number] {
  if (disk.osd !== null || disk.holds.some(({ kind }) => kind === "osd")) return "used";
  return disk.available ? "free" : "unfit";
}

function diskColumns(
  fsid: string,
  fqdns: ReadonlyMap<string, string>,
  t: TFunction<"orchestrator">,
  format: Format,
): Column<DiskRow>[] {
  return [
    {
      key: "host",
      title: t("disk.column.host"),
      cell: ({ host }) => (
        <PageLink page="hosts" id={fqdns.get(host) ?? host}>
          {host}
        </PageLink>
      ),
      sort: ({ host }) => host,
    },
    {
      key: "path",
      title: t("disk.column.path"),
      cell: ({ path }) => <span className="calamari-code">{path}</span>,
      sort: ({ path }) => path,
    },
    {
      key: "size",
      title: t("disk.column.size"),
      cell: ({ size }) => size > 0 && format.bytes(size),
      sort: ({ size }) => size,
      end: true,
      optional: true,
    },
    {
      key: "type",
      title: t("disk.column.type"),
      cell: ({ type }) => (type === "unknown" ? null : type.toUpperCase()),
      sort: ({ type }) => type,
      optional: true,
    },
    {
      key: "model",
      title: t("disk.column.model"),
      cell: ({ vendor, model }) => `${vendor} ${model}`.trim(),
      sort: ({ vendor, model }) => `${vendor} ${model}`,
      optional: true,
    },
    {
      key: "holds",
      title: t("disk.column.holds"),
      cell: (disk) => (
        <>
          <Holds fsid={fsid} disk={disk} />
          {disk.available && <WhyNoCommands fsid={fsid} row={disk} />}
        </>
      ),
      sort: (disk) => `${groupOf(disk)} ${disk.osd ?? ""} ${disk.holds.map(({ text }) => text).join(" ")}`,
    },
    {
      key: "checked",
      title: t("foreign.checked"),
      cell: ({ checked_at: time }) => time && <Ago time={time} never="" />,
      sort: ({ checked_at: time }) => time ?? "",
      optional: true,
    },
    {
      key: "serial",
      title: t("disk.column.serial"),
      cell: ({ device_id: id }) => <span className="calamari-code calamari-break">{id}</span>,
      sort: ({ device_id: id }) => id,
      extra: true,
    },
  ];
}

/** A disk's contents; for an empty one, whether it is available. */
function Holds({ fsid, disk }: { fsid: string; disk: DiskRow }) {
  const { t } = useTranslation("orchestrator");
  if (disk.holds.length > 0) {
    return disk.holds.map((content) => (
      <div key={`${content.path} ${content.text}`} className="calamari-break">
        {content.kind === "osd" ? (
          <OsdPart fsid={fsid} part={content} />
        ) : content.kind === "unreadable" ? (
          <StateMark tone="warn">{t("disk.unreadable", { why: content.text })}</StateMark>
        ) : (
          content.text
        )}
      </div>
    ));
  }
  if (disk.osd !== null) {
    const name = `osd.${disk.osd}`;
    return disk.cluster === fsid ? (
      <PageLink page="osds" id={disk.osd}>
        {name}
      </PageLink>
    ) : (
      t("disk.ofAnother", { osd: name })
    );
  }
  if (!disk.available)
    return <span className="calamari-quiet">{t("disk.unfit", { reasons: disk.rejected_reasons.join(", ") })}</span>;
  return (
    <StateMark tone={isFree(disk) ? "ok" : "quiet"} icon={isFree(disk) ? "ok" : "lock"}>
      {t(isFree(disk) ? "disk.free" : "disk.kept")}
    </StateMark>
  );
}

function OsdPart({ fsid, part }: { fsid: string; part: DiskRow["holds"][number] }) {
  const { t } = useTranslation("orchestrator");
  const osd = typeof part.osd === "number" ? `osd.${part.osd}` : t("disk.unnumbered");
  const name =
    part.role === "block" || part.role === "data" ? osd : t("disk.partOf", { role: part.role?.toUpperCase(), osd });
  const notes = [part.encrypted && t("disk.isEncrypted"), part.in_map === false && t("disk.removed")]
    .filter(Boolean)
    .join(", ");
  const isLinked = part.cluster === fsid && part.in_map && typeof part.osd === "number";
  return (
    <>
      {isLinked ? (
        <PageLink page="osds" id={part.osd ?? 0}>
          {name}
        </PageLink>
      ) : part.cluster && part.cluster !== fsid ? (
        t("disk.ofAnother", { osd: name })
      ) : (
        name
      )}
      {notes && <span className="calamari-quiet"> ({notes})</span>}
    </>
  );
}
