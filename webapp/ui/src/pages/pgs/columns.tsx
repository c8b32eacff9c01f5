import type { TFunction } from "i18next";
import { PageLink } from "@/app/links";
import type { Column } from "@/components/DataTable";
import { OsdSet, PgState } from "@/components/PgState";
import type { Format } from "@/format/useFormat";
import { Ago } from "@/components/Ago";
import type { PgRow } from "./data";

type T = TFunction<"pgs">;

export function pgColumns(t: T, format: Format): Column<PgRow>[] {
  return [
    { key: "id", title: t("column.id"), cell: ({ id }) => <PageLink page="pgs" id={id} /> },
    {
      key: "pool",
      title: t("column.pool"),
      cell: ({ id, pool }) => (
        <PageLink page="pools" id={id.split(".")[0]}>
          {pool}
        </PageLink>
      ),
      field: "pool",
    },
    { key: "state", title: t("column.state"), cell: ({ state }) => <PgState state={state} />, field: "state" },
    {
      key: "acting",
      title: t("column.acting"),
      optional: true,
      cell: (pg) => <OsdSet osds={pg.acting} primary={pg.acting_primary} none={t("noOsd")} />,
    },
    {
      key: "up",
      title: t("column.up"),
      cell: (pg) => <OsdSet osds={pg.up} primary={pg.up_primary} none={t("noOsd")} />,
      optional: true,
    },
    {
      key: "last_scrub",
      title: t("column.scrub"),
      cell: ({ last_scrub: time }) => <Ago time={time} never={t("never")} />,
      field: "last_scrub",
      end: true,
      optional: true,
    },
    {
      key: "last_deep_scrub",
      title: t("column.deepScrub"),
      cell: ({ last_deep_scrub: time }) => <Ago time={time} never={t("never")} />,
      field: "last_deep_scrub",
      end: true,
      optional: true,
    },
    {
      key: "objects",
      title: t("column.objects"),
      cell: ({ objects }) => objects != null && format.number(objects),
      field: "objects",
      end: true,
      optional: true,
    },
    {
      key: "bytes",
      title: t("column.bytes"),
      cell: ({ bytes }) => bytes != null && format.bytes(bytes),
      field: "bytes",
      end: true,
      optional: true,
    },
  ];
}
