import type { TFunction } from "i18next";
import { PageLink } from "@/app/links";
import { type Column, numberColumn, plainColumn } from "@/components/DataTable";
import { Meter } from "@/components/Meter";
import { type Look, StateMark } from "@/components/StateMark";
import type { Format } from "@/format/useFormat";
import { formatValue } from "@/graphs/units";
import { OSD_STATES, type OsdMapState, osdMapState } from "@/maps/osdLook";
import type { OsdView } from "./data";

type T = TFunction<"osds">;

const LOOK: Record<OsdMapState, Look> = {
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

export function osdColumns(t: T, format: Format, locale: string): Column<OsdView>[] {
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
      cell: ({ row }) => row.server && <PageLink page="hosts" id={row.server} />,
      sort: ({ row }) => row.server ?? "",
    },
    plainColumn("class", t("column.class"), (osd) => osd.deviceClass, { optional: true }),
    {
      key: "fill",
      title: t("column.fill"),
      cell: ({ fill }) => fill !== null && <Meter ratio={fill} label={format.percent(fill)} />,
      sort: ({ fill }) => fill ?? -1,
      optional: true,
    },
    numberColumn("pgs", t("column.pgs"), ({ pgs }) => pgs, format.number, { optional: true }),
    numberColumn("size", t("column.size"), ({ size }) => size, format.bytes, { optional: true }),
    numberColumn("reweight", t("column.reweight"), ({ row }) => row.reweight ?? 0, format.number, { optional: true }),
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
    numberColumn("affinity", t("column.affinity"), ({ row }) => row.primary_affinity ?? 1, format.number, {
      extra: true,
    }),
    plainColumn("address", t("column.address"), ({ row }) => row.public_addr, { extra: true }),
    plainColumn("uuid", t("column.uuid"), ({ row }) => row.uuid, { extra: true }),
  ];
}
