import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import type { Reply } from "@/api/client";
import { readResource } from "@/api/read";
import { useFsid } from "@/app/links";
import { Card } from "@/components/Card";
import { Cut } from "@/components/Cut";
import { type Column, DataTable } from "@/components/DataTable";
import { useFormat } from "@/format/useFormat";
import type past from "@/i18n/en/past.json";

interface At {
  at: string;
}
type Cells<T> = Partial<Record<keyof typeof past.column, (row: T) => string | number | null | undefined>>;

/** The past does not change, so the stream must not make these queries read again. */
function usePast<R extends "osd" | "pool" | "crush_node" | "crush_rule" | "config_option">(resource: R, at: string) {
  const fsid = useFsid();
  return useQuery(readResource(fsid, resource, { key: ["past", fsid, resource, at], query: { at } }));
}

function Table<T extends { id: string | number | null }>({
  at,
  of = "state",
  query,
  cells,
}: At & { of?: "state" | "rules"; query: UseQueryResult<Reply<T[]>>; cells: Cells<T> }) {
  const { t } = useTranslation("past");
  const format = useFormat();
  const caption = t(of, { time: format.full(at) });
  const columns = Object.entries(cells).map(([key, value]): Column<T> => ({
    key,
    title: t(`column.${key as keyof Cells<T>}`),
    cell: (row) => <Cut title={String(value(row) ?? "")} />,
    sort: (row) => value(row) ?? "",
  }));
  return (
    <Card title={caption} query={query} lines={6}>
      {(rows) => (
        <DataTable
          main={of === "state" ? "past" : undefined}
          caption={caption}
          columns={columns}
          rows={rows}
          rowKey={({ id }) => id ?? ""}
          empty={t("empty")}
        />
      )}
    </Card>
  );
}

const rounded = (value: number | null | undefined) => value && Number(value.toFixed(4));

function Osds({ at }: At) {
  return (
    <Table
      at={at}
      query={usePast("osd", at)}
      cells={{
        name: ({ id }) => `osd.${id}`,
        host: ({ server }) => server,
        state: (row) => `${row.up ? "up" : "down"}, ${row.in ? "in" : "out"}`,
        class: (row) => row.device_class,
        weight: (row) => rounded(row.crush_weight),
        reweight: (row) => rounded(row.reweight),
      }}
    />
  );
}

function Pools({ at }: At) {
  return (
    <Table
      at={at}
      query={usePast("pool", at)}
      cells={{
        name: ({ name }) => name,
        type: ({ type }) => type,
        size: ({ size }) => size,
        minSize: (row) => row.min_size,
        pgs: (row) => row.pg_num,
        rule: (row) => row.crush_rule,
      }}
    />
  );
}

function Crush({ at }: At) {
  const nodes = usePast("crush_node", at);
  const names = new Map(nodes.data?.data.map(({ id, name }) => [id, name]));
  return (
    <>
      <Table
        at={at}
        query={nodes}
        cells={{
          name: ({ name }) => name,
          type: (row) => row.bucket_type,
          weight: ({ weight }) => rounded(weight),
          items: ({ items }) => items.map(({ id }) => names.get(id) ?? `osd.${id}`).join(", "),
        }}
      />
      <Table
        at={at}
        of="rules"
        query={usePast("crush_rule", at)}
        cells={{
          name: ({ name }) => name,
          type: ({ type }) => type,
          steps: ({ steps }) =>
            steps
              .map((step) =>
                Object.values({ ...step, item: "" })
                  .filter((it) => it !== "")
                  .join(" "),
              )
              .join("; "),
        }}
      />
    </>
  );
}

function Options({ at }: At) {
  const { t } = useTranslation("past");
  return (
    <Table
      at={at}
      query={usePast("config_option", at)}
      cells={{
        name: ({ name }) => name,
        who: ({ section, mask }) => [section, mask].filter(Boolean).join("/"),
        value: ({ value }) => value ?? t("secret"),
      }}
    />
  );
}

/** By page: its tables, and the kinds of differences that concern it. */
export const SUBJECTS = {
  osds: { State: Osds, kinds: ["osd", "cluster"] },
  pools: { State: Pools, kinds: ["pool"] },
  crush: { State: Crush, kinds: ["crush_node", "crush_rule"] },
  configuration: { State: Options, kinds: ["config_option", "cluster"] },
} as const;
