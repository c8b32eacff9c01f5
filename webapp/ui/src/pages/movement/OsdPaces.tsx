import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { type Column, DataTable, numberColumn, plainColumn } from "@/components/DataTable";
import { useFormat } from "@/format/useFormat";
import type { Movement } from "./data";

type OsdPace = NonNullable<Movement["automatic"]>["osds"][number];

/** The limit that the automatic pace has set for each OSD, and the latency that it follows. */
export function OsdPaces({ osds }: { osds: OsdPace[] }) {
  const { t } = useTranslation("movement");
  const format = useFormat();
  const hasShares = osds.some((row) => row.share_percent);
  const columns = useMemo<Column<OsdPace>[]>(() => {
    const latency = (key: "latency" | "usual", of: (row: OsdPace) => number | null): Column<OsdPace> => ({
      key,
      title: t(`automatic.${key}`),
      end: true,
      sort: (row) => of(row) ?? -1,
      cell: (row) => {
        const value = of(row);
        if (row.has_clients === false) return t("automatic.noClients");
        return value === null ? t("automatic.unknown") : format.number(value);
      },
    });
    const share: Column<OsdPace> = {
      key: "share",
      title: t("automatic.share"),
      end: true,
      sort: (row) => row.share_percent ?? 100,
      cell: (row) => (row.share_percent ? format.number(row.share_percent) : t("automatic.noLimit")),
    };
    return [
      plainColumn("osd", t("automatic.osd"), ({ osd }) => `osd.${osd}`),
      numberColumn("backfills", t("automatic.backfills"), (row) => row.backfills, format.number, { optional: true }),
      numberColumn("limit", t("automatic.limit"), (row) => row.limit, format.number),
      ...(hasShares ? [share] : []),
      latency("latency", (row) => row.latency_ms),
      latency("usual", (row) => row.usual_latency_ms),
    ];
  }, [t, format, hasShares]);
  return (
    <DataTable caption={t("automatic.osds")} columns={columns} rows={osds} rowKey={({ osd }) => String(osd)} empty="" />
  );
}
