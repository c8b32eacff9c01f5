import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { type Column, DataTable, numberColumn, plainColumn } from "@/components/DataTable";
import { Meter } from "@/components/Meter";
import { useFormat } from "@/format/useFormat";
import type { Plan } from "./data";
import classes from "./Movement.module.css";

type Osd = Plan["osds"][number];

/** Each OSD's fill now and afterwards, fullest first. */
export function Fills({ osds }: { osds: Osd[] }) {
  const { t } = useTranslation("movement");
  const format = useFormat();
  const sorted = useMemo(() => osds.toSorted((a, b) => b.percent - a.percent), [osds]);
  const columns = useMemo<Column<Osd>[]>(() => {
    const meter = (key: "percent" | "percent_after", title: string) => ({
      ...numberColumn<Osd>(key, title, (row) => row[key], String, { end: false }),
      cell: (row: Osd) => <Meter ratio={row[key] / 100} label={format.percent(row[key] / 100)} />,
    });
    return [
      { key: "id", title: t("fills.osd"), cell: ({ id }) => `osd.${id}`, sort: ({ id }) => id },
      plainColumn("host", t("fills.host"), ({ host }) => host, { optional: true }),
      plainColumn("class", t("fills.class"), (row) => row.device_class, { optional: true }),
      meter("percent", t("fills.now")),
      meter("percent_after", t("fills.after")),
    ];
  }, [t, format]);
  const fullest = (key: "percent" | "percent_after") => osds.reduce((most, row) => Math.max(most, row[key]), 0);
  const top = Math.min(100, Math.ceil(Math.max(fullest("percent"), fullest("percent_after"), 1) / 10) * 10);
  const [now, after] = (["percent", "percent_after"] as const).map((key) => format.percent(fullest(key) / 100));
  const gap = osds.length < 200 ? 0.1 : 0;
  return (
    <>
      <div className={classes.legend}>
        <span data-series="now">{t("fills.fullestNow", { share: now })}</span>
        <span data-series="after">{t("fills.fullestAfter", { share: after })}</span>
        <span>{t("fills.scale", { share: format.percent(top / 100) })}</span>
      </div>
      <svg
        className={classes.chart}
        viewBox={`0 0 ${osds.length || 1} ${top}`}
        preserveAspectRatio="none"
        aria-hidden="true"
      >
        <path
          data-series="now"
          d={sorted.map((row, x) => `M${x + gap} ${top}v${-row.percent}h${1 - 2 * gap}V${top}z`).join("")}
        />
        <path data-series="after" d={sorted.map((row, x) => `M${x} ${top - row.percent_after}h1`).join("")} />
      </svg>
      <DataTable
        caption={t("fills.title")}
        columns={columns}
        rows={sorted}
        rowKey={({ id }) => String(id)}
        empty={t("fills.none")}
        maxHeight="22rem"
      />
    </>
  );
}
