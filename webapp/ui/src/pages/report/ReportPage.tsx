import { NativeSelect } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { clusterLabel } from "@/api/clusters";
import { PageLink } from "@/app/links";
import { text, useUrlState } from "@/app/urlState";
import { PageButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { Hint } from "@/components/Hint";
import { Page } from "@/components/Page";
import { Availability } from "./Availability";
import { ClusterCard } from "./ClusterCard";
import { keptMonths, reportQuery } from "./data";
import classes from "./Report.module.css";

const SEARCH = { month: text() };

/** One month of all clusters, for the screen and for paper. */
export default function ReportPage() {
  const { t } = useTranslation("report");
  const [{ month }, set] = useUrlState(SEARCH);
  const query = useQuery(reportQuery(month));
  const rows = query.data?.data ?? [];
  const months = keptMonths();
  const shown = rows[0]?.month ?? (month || months[0] || "");
  const hidden = rows[0]?.hidden ?? [];
  const actions = (
    <div className={classes.controls}>
      <PageLink page="admin" search={{ tab: "notifications" }}>
        {t("byMail")}
      </PageLink>
      <NativeSelect
        size="xs"
        aria-label={t("month")}
        data={[...new Set([...months, shown])]}
        value={shown}
        onChange={(event) => set({ month: event.currentTarget.value })}
      />
      <PageButton run={() => window.print()}>{t("print")}</PageButton>
    </div>
  );
  return (
    <Page page="report" lead={t("lead")} actions={actions}>
      <div className={`calamari-stack ${classes.report}`}>
        {hidden.length > 0 && <Hint>{t("hidden", { scopes: hidden.join(", ") })}</Hint>}
        <Card title={t(rows[0]?.is_complete === false ? "soFar" : "availability", { month: shown })} query={query}>
          {(loaded) => (loaded.length > 0 ? <Availability rows={loaded} /> : <Hint>{t("empty")}</Hint>)}
        </Card>
        {rows.map((row) => (
          <ClusterCard key={`${row.month}/${row.id}`} row={row} title={clusterLabel(row, rows)} />
        ))}
      </div>
    </Page>
  );
}
