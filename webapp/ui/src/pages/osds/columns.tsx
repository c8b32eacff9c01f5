import type { TFunction } from "i18next";
import { PageLink } from "@/app/links";
import type { Column } from "@/components/DataTable";
import { Meter } from "@/components/Meter";
import { StateMark, type Tone } from "@/components/StateMark";
import type { useFormat } from "@/format/useFormat";
import { formatValue } from "@/graphs/units";
import type { IconName } from "@/icons";
import { OSD_STATES, type OsdMapState, osdMapState } from "@/maps/osdLook";
import type { OsdView } from "./data";

type T = TFunction<"osds">;

const LOOK: Record<OsdMapState, { tone: Tone; icon: IconName }> = {
  up_in: { tone: "ok", icon: "ok" },
  up_out: { tone: "warn", icon: "warning" },
  down_in: { tone: "err", icon: "error" },
  down_out: { tone: "err", icon: "cancel" },
  destroyed: { tone: "quiet", icon: "trash" },
};

export function OsdStateMark({ osd, t }: { osd: Pick<OsdView, "up" | "in" | "destroyed">; t: T }) {
  const state = osdMapState(osd);
  return <StateMark {...LOOK[state]}>{t(`state.${state}`)}</StateMark>;
}

export function osdColumns(t: T, format: ReturnType<typeof useFormat>, locale: string): Column<OsdView>[] {
  return [
    {
      key: "id",
      title: t("column.id"),
      cell: ({ id }) => (
        <PageLink page="osds" id={id}>
          {`osd.${id}`}
        </PageLink>
      ),
      sort: ({ id }) => `osd.${id}`,
    },
    {
      key: "state",
      title: t("column.state"),
      cell: (osd) => <OsdStateMark osd={osd} t={t} />,
      sort: (osd) => `${OSD_STATES.indexOf(osdMapState(osd))} ${t(`state.${osdMapState(osd)}`)}`,
    },
    {
      key: "host",
      title: t("column.host"),
      optional: true,
      cell: ({ row }) =>
        row.server && (
          <PageLink page="hosts" id={row.server}>
            {row.server}
          </PageLink>
        ),
      sort: ({ row }) => row.server ?? "",
    },
    {
      key: "class",
      title: t("column.class"),
      cell: (osd) => osd.deviceClass,
      sort: (osd) => osd.deviceClass ?? "",
      optional: true,
    },
    {
      key: "fill",
      title: t("column.fill"),
      cell: ({ fill }) => fill !== null && <Meter ratio={fill} label={format.percent(fill)} />,
      sort: ({ fill }) => fill ?? -1,
      optional: true,
    },
    {
      key: "pgs",
      title: t("column.pgs"),
      cell: ({ pgs }) => pgs !== null && format.number(pgs),
      sort: ({ pgs }) => pgs ?? -1,
      end: true,
      optional: true,
    },
    {
      key: "size",
      title: t("column.size"),
      cell: ({ size }) => size !== null && format.bytes(size),
      sort: ({ size }) => size ?? -1,
      end: true,
      optional: true,
    },
    {
      key: "reweight",
      title: t("column.reweight"),
      cell: ({ row }) => format.number(row.reweight ?? 0),
      sort: ({ row }) => row.reweight ?? 0,
      end: true,
      optional: true,
    },
    {
      key: "latency",
      title: t("column.latency"),
      cell: ({ latency }) => latency !== null && formatValue(latency, "seconds", locale),
      sort: ({ latency }) => latency ?? -1,
      end: true,
      extra: true,
    },
    {
      key: "weight",
      title: t("column.weight"),
      cell: ({ row }) => row.crush_weight !== null && format.number(row.crush_weight ?? 0),
      sort: ({ row }) => row.crush_weight ?? -1,
      end: true,
      extra: true,
    },
    {
      key: "affinity",
      title: t("column.affinity"),
      cell: ({ row }) => format.number(row.primary_affinity ?? 1),
      sort: ({ row }) => row.primary_affinity ?? 1,
      end: true,
      extra: true,
    },
    {
      key: "address",
      title: t("column.address"),
      cell: ({ row }) => row.public_addr,
      sort: ({ row }) => row.public_addr ?? "",
      extra: true,
    },
    {
      key: "uuid",
      title: t("column.uuid"),
      cell: ({ row }) => row.uuid,
      sort: ({ row }) => row.uuid ?? "",
      extra: true,
    },
  ];
}
