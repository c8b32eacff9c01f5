import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { keys } from "@/api/keys";
import type { Row } from "@/api/read";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { type Column, DataTable } from "@/components/DataTable";
import { ObjectLink } from "@/components/ObjectLink";
import { OsdSet, PgState } from "@/components/PgState";
import { useServerList } from "@/components/useServerList";

type PgRow = Row<"/api/v2/cluster/{fsid}/pg">;

/** Placement groups with a replica on this OSD. */
export function OsdPgs({ fsid, id }: { fsid: string; id: number }) {
  const { t } = useTranslation("osds");
  const words = useMemo(() => ({ acting: String(id) }), [id]);
  const { rows, remote, query } = useServerList<PgRow>(keys.resource(fsid, "pg"), `/api/v2/cluster/${fsid}/pg`, words, {
    behind: true,
  });
  const columns = useMemo<Column<PgRow>[]>(
    () => [
      { key: "id", title: t("pg.id"), cell: (pg) => <PageLink page="pgs" id={pg.id} /> },
      {
        key: "pool",
        title: t("pg.pool"),
        cell: (pg) => (
          <ObjectLink kind="pool" id={pg.id.split(".")[0]}>
            {pg.pool}
          </ObjectLink>
        ),
      },
      { key: "state", title: t("pg.state"), cell: (pg) => <PgState state={pg.state} /> },
      {
        key: "primary",
        title: t("pg.primary"),
        cell: (pg) => (pg.acting_primary === id ? t("yes", { ns: "common" }) : t("no", { ns: "common" })),
      },
      {
        key: "acting",
        title: t("pg.acting"),
        cell: (pg) => <OsdSet osds={pg.acting} primary={pg.acting_primary} none={t("none", { ns: "common" })} />,
      },
      {
        key: "up",
        title: t("pg.up"),
        cell: (pg) => <OsdSet osds={pg.up} primary={pg.up_primary} none={t("none", { ns: "common" })} />,
        optional: true,
      },
    ],
    [t, id],
  );
  return (
    <Card title={t("tab.pgs")} query={query} lines={8}>
      {() => (
        <DataTable
          caption={t("pg.caption")}
          columns={columns}
          rows={rows}
          rowKey={(pg) => pg.id}
          empty={t("pg.empty")}
          remote={remote}
          maxHeight="max(20rem, calc(100dvh - 18rem))"
        />
      )}
    </Card>
  );
}
