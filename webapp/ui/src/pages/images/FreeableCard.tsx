import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { Hint } from "@/components/Hint";
import classes from "@/storage/breakdown/Breakdown.module.css";
import { breakdownQueries, freeableOfRbd } from "@/storage/breakdown/data";
import { KindRow } from "@/storage/breakdown/Rows";

/** The rows of the pools' breakdowns that deleted data of images makes up. */
export default function FreeableCard({ fsid }: { fsid: string }) {
  const { t } = useTranslation("breakdown");
  const query = useQuery(breakdownQueries.cluster(fsid));
  return (
    <Card title={t("freeable.title")} query={query} lines={2}>
      {({ pools }) => {
        const found = freeableOfRbd(pools);
        if (found.length === 0) return <Hint>{t("freeable.none")}</Hint>;
        const largest = Math.max(1, found[0]!.row.bytes);
        return (
          <ul className={`${classes.rows} ${classes.plain}`}>
            {found.map(({ pool, row }) => (
              <KindRow
                key={`${row.kind}.${pool.id}`}
                id={`${row.kind}.${pool.id}`}
                name={t("freeable.row", { kind: t(`kind.${row.kind}`), pool: pool.name })}
                row={row}
                isBrief
                span={{ from: 0, length: row.bytes / largest }}
              >
                <p>
                  <PageLink page="pools" id={pool.id} search={{ tab: "contents", kind: row.kind }}>
                    {t("freeable.link", { pool: pool.name })}
                  </PageLink>
                </p>
              </KindRow>
            ))}
          </ul>
        );
      }}
    </Card>
  );
}
