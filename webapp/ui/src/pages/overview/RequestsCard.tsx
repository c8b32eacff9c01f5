import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import type { RequestRow } from "@/api/types";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { PHASES } from "@/components/phases";
import { StateMark } from "@/components/StateMark";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import classes from "./Overview.module.css";

const SHOWN = 5;

/** What runs now, and the last that ended. */
export function RequestsCard({ fsid }: { fsid: string }) {
  const { t } = useTranslation("overview");
  const query = useQuery(queries.requests(fsid));
  const running = query.data?.data.results.filter((row) => row.state !== "complete") ?? [];
  return (
    <Card
      title={t("requests.title")}
      query={query}
      lines={5}
      summary={
        running.length > 0 && (
          <StateMark tone="info" icon="running">
            {t("requests.running", { count: running.length })}
          </StateMark>
        )
      }
      actions={<PageLink page="requests">{t("requests.all")}</PageLink>}
    >
      {({ results }) => {
        if (results.length === 0) return <Text className="calamari-quiet">{t("requests.empty")}</Text>;
        const ended = results.filter((row) => row.state === "complete");
        return (
          <ul className={classes.list}>
            {[...running, ...ended].slice(0, Math.max(SHOWN, Math.min(running.length, 8))).map((row) => (
              <RequestItem key={row.id} row={row} />
            ))}
          </ul>
        );
      }}
    </Card>
  );
}

function RequestItem({ row }: { row: RequestRow }) {
  const { t } = useTranslation("overview");
  const format = useFormat();
  const now = useNow();
  const said = row.error_message || (row.state === "complete" ? "" : row.status);
  return (
    <li className={classes.request} data-testid="request" data-phase={row.phase}>
      <div className={classes.row}>
        <PageLink page="requests" search={{ task: row.id }} className={classes.headline}>
          {row.headline}
        </PageLink>
        <StateMark {...PHASES[row.phase]}>{t(`requests.phase.${row.phase}`)}</StateMark>
      </div>
      <p className={classes.about}>
        {said && <span>{said}</span>}
        {row.user && <span>{t("requests.by", { user: row.user })}</span>}
        <span>{row.requested_at && t("requests.ago", { age: format.age(row.requested_at, now) })}</span>
      </p>
    </li>
  );
}
