import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { type Data, readResource } from "@/api/read";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { Cut } from "@/components/Cut";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { Hint } from "@/components/Hint";
import { ObjectLink, PoolLink } from "@/components/ObjectLink";
import { StateMark } from "@/components/StateMark";
import { useCan } from "@/components/useCan";
import { checksQuery } from "@/health/data";
import { ownerColumn } from "@/storage/owners";

type Damaged = Data<"/api/v2/cluster/{fsid}/damaged_object">["objects"][number];

const CODES = new Set(["PG_DAMAGED", "OBJECT_UNFOUND"]);
/** Milliseconds. */
const EVERY = 60_000;
/** The server lists so many objects of each placement group and problem. */
const LISTED = 100;

/** Listing them asks the OSDs, so it is done only while Ceph's health reports damage. */
export function DamagedObjects({ fsid }: { fsid: string }) {
  const checks = useQuery({ ...checksQuery(fsid), enabled: useCan()("health", "read") }).data?.data;
  return checks?.some(({ id, active }) => active && CODES.has(id)) ? <Listed fsid={fsid} /> : null;
}

function Listed({ fsid }: { fsid: string }) {
  const { t } = useTranslation("pgs");
  const query = useQuery({ ...readResource(fsid, "damaged_object", { every: EVERY }), gcTime: 0 });
  const columns: Column<Damaged>[] = [
    plainColumn("object", t("damaged.object"), (row) => row.object, { cell: (row) => <Cut title={row.object} /> }),
    plainColumn("problem", t("damaged.problem"), (row) => row.problem, {
      cell: ({ problem }) => <StateMark tone="err">{t(`damaged.${problem}`)}</StateMark>,
    }),
    plainColumn("pg", t("damaged.pg"), (row) => row.pg, { cell: ({ pg }) => <PageLink page="pgs" id={pg} /> }),
    plainColumn("pool", t("damaged.pool"), (row) => row.pool, {
      cell: ({ pool }) => <PoolLink name={pool} />,
      optional: true,
    }),
    plainColumn("image", t("damaged.image"), (row) => row.image, {
      cell: ({ image }) => (
        <Cut title={image ?? ""}>
          <ObjectLink kind="rbd_image" id={image} />
        </Cut>
      ),
    }),
    ownerColumn(t("damaged.owner")),
  ];
  return (
    <Card title={t("damaged.title")} query={query} lines={2}>
      {({ objects, gaps }) => (
        <>
          <DataTable
            caption={t("damaged.caption")}
            columns={columns}
            rows={objects}
            rowKey={({ pg, problem, object }) => `${pg} ${problem} ${object}`}
            empty={t("damaged.empty")}
            maxHeight="16rem"
          />
          {objects.length >= LISTED && <Hint>{t("damaged.limit")}</Hint>}
          {gaps.map((gap) => (
            <p key={gap}>
              <StateMark tone="warn" wrap>
                {t("damaged.gap", { gap })}
              </StateMark>
            </p>
          ))}
        </>
      )}
    </Card>
  );
}
