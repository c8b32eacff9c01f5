import { NativeSelect } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { useFsid } from "@/app/links";
import { choice, useUrlState } from "@/app/urlState";
import { Card } from "@/components/Card";
import { Cut } from "@/components/Cut";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { ObjectLink } from "@/components/ObjectLink";
import { useFormat } from "@/format/useFormat";
import { ownerColumn } from "@/storage/owners";
import { type ConsumerRow, loadQuery, type SourceRow } from "./data";
import { Sources } from "./Sources";

const SOURCES = ["all", "rbd_image", "fs_client", "s3_user", "rados_client"] as const;
const SEARCH = { source: choice(SOURCES, "all") };
type Figure = "ops" | "bytes" | `${"read" | "write"}_${"ops" | "bytes"}` | "metadata_ops";

/** An empty list means "idle" only if every source has been measured. */
function whyEmpty(sources: SourceRow[]): "measuring" | "idle" | "partly" {
  if (sources.some(({ state }) => state === "measuring")) return "measuring";
  return sources.every(({ state }) => state === "measured" || state === "not_used") ? "idle" : "partly";
}

export function LoadTab() {
  const { t } = useTranslation("load");
  const format = useFormat();
  const query = useQuery(loadQuery(useFsid()));
  const [{ source }, set] = useUrlState(SEARCH);
  const columns = useMemo<Column<ConsumerRow>[]>(() => {
    const figure = (key: Figure, more?: Partial<Column<ConsumerRow>>): Column<ConsumerRow> => ({
      key,
      title: t(`load.${key}`),
      end: true,
      cell: ({ [key]: value }) =>
        value === null ? null : key.endsWith("bytes") ? format.rate(value) : format.number(Math.ceil(value)),
      sort: (row) => row[key] ?? -1,
      ...more,
    });
    const client = ({ user, host, path }: ConsumerRow) => [user, host, path].filter(Boolean).join(" · ");
    return [
      {
        key: "object",
        title: t("load.who"),
        cell: (row) => (
          <Cut title={row.object}>
            <ObjectLink kind={row.source} id={row.object} />
          </Cut>
        ),
        sort: (row) => row.object,
      },
      ownerColumn(t("load.owner")),
      plainColumn("source", t("kind"), (row) => t(`one.${row.source}`), { optional: true }),
      {
        key: "client",
        title: t("load.client"),
        cell: (row) => <Cut title={client(row)} />,
        sort: client,
        optional: true,
      },
      figure("ops"),
      figure("bytes"),
      figure("read_ops", { extra: true }),
      figure("write_ops", { extra: true }),
      figure("metadata_ops", { extra: true }),
      figure("read_bytes", { optional: true }),
      figure("write_bytes", { optional: true }),
    ];
  }, [t, format]);
  const chosen = (id: string) => source === "all" || id === source;
  return (
    <div className="calamari-stack">
      <Card title={t("load.title")} titleHidden query={query} lines={6}>
        {({ sources, consumers }) => (
          <DataTable
            main="load"
            caption={t("load.caption")}
            columns={columns}
            rows={consumers.filter((row) => chosen(row.source))}
            rowKey={({ id }) => id}
            empty={sources.length ? t(`load.empty.${whyEmpty(sources.filter(({ id }) => chosen(id)))}`) : t("noScope")}
            maxHeight="max(20rem, calc(100dvh - 32rem))"
            toolbar={
              <NativeSelect
                size="xs"
                aria-label={t("kind")}
                value={source}
                onChange={(event) => set({ source: event.currentTarget.value as typeof source })}
                data={(["all", ...sources.map(({ id }) => id)] as const).map((value) => ({
                  value,
                  label: t(`many.${value}`),
                }))}
              />
            }
          />
        )}
      </Card>
      {!!query.data?.data.sources.length && <Sources sources={query.data.data.sources} />}
    </div>
  );
}
