import { useQuery } from "@tanstack/react-query";
import type { TFunction } from "i18next";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { CardButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { type Format, useFormat } from "@/format/useFormat";
import { apart, compared, type CounterView, countersQuery, type Readings } from "./counters";
import classes from "./Osds.module.css";

/** The daemon's perf counters, fetched once a minute and on demand. */
export function OsdCounters({ fsid, id }: { fsid: string; id: number }) {
  const { t } = useTranslation("osds");
  const query = useQuery(countersQuery(fsid, id));
  return (
    <Card
      title={t("tab.counters")}
      query={query}
      lines={10}
      actions={
        <CardButton loading={query.isFetching} run={() => void query.refetch()}>
          {t("counter.again")}
        </CardButton>
      }
    >
      {(readings) => <Counters readings={readings} />}
    </Card>
  );
}

function Counters({ readings }: { readings: Readings }) {
  const { t } = useTranslation("osds");
  const format = useFormat();
  const rows = useMemo(() => compared(readings), [readings]);
  const columns = useMemo(() => counterColumns(t, format), [t, format]);
  const seconds = apart(readings);
  return (
    <>
      <p className="calamari-quiet">
        {seconds > 0 ? t("counter.since", { time: format.duration(seconds) }) : t("counter.first")}
      </p>
      <DataTable
        main="counters"
        caption={t("counter.caption")}
        columns={columns}
        rows={rows}
        rowKey={(row) => row.id}
        empty={t("counter.none")}
      />
    </>
  );
}

function counterColumns(t: TFunction<"osds">, format: Format): Column<CounterView>[] {
  return [
    {
      key: "name",
      title: t("counter.name"),
      cell: ({ id }) => <span className="calamari-code calamari-break">{id}</span>,
      sort: ({ id }) => id,
    },
    {
      key: "value",
      title: t("counter.value"),
      cell: (row) => <span className={classes.line}>{valueText(row, t, format)}</span>,
      sort: ({ mean, value }) => mean ?? value,
      end: true,
    },
    {
      key: "rate",
      title: t("counter.rate"),
      cell: (row) => <span className={classes.line}>{rateText(row, t, format)}</span>,
      sort: ({ perSecond, lately }) => perSecond ?? lately ?? -1,
      end: true,
    },
    plainColumn("description", t("counter.description"), ({ description }) => description, { optional: true }),
  ];
}

function valueText(row: CounterView, t: TFunction<"osds">, format: Format): string {
  if (row.kind !== "average") return amount(row.value, row.unit, t, format);
  return row.mean === null ? "" : t("counter.mean", { value: amount(row.mean, row.unit, t, format) });
}

function rateText(row: CounterView, t: TFunction<"osds">, format: Format): string {
  if (row.lately !== null) return t("counter.mean", { value: amount(row.lately, row.unit, t, format) });
  return row.perSecond === null ? "" : t("counter.perSecond", { value: amount(row.perSecond, row.unit, t, format) });
}

function amount(value: number, unit: string | null, t: TFunction<"osds">, format: Format): string {
  if (unit === "bytes") return format.bytes(value);
  if (unit !== "seconds") return format.number(value);
  if (value < 0.001) return t("counter.microseconds", { number: format.number(value * 1_000_000) });
  return value < 1
    ? t("counter.milliseconds", { number: format.number(value * 1000) })
    : t("counter.seconds", { number: format.number(value) });
}
