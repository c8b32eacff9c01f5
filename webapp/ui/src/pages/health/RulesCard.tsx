import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import type { ClusterRow } from "@/api/types";
import { useFsid } from "@/app/links";
import { NewButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { Hint } from "@/components/Hint";
import { Missing } from "@/components/Missing";
import { StateMark } from "@/components/StateMark";
import { useCanWrite, useIsLimited } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import { graphQueries } from "@/graphs/queries";
import { formatValue } from "@/graphs/units";
import { measureName, type RuleRow, rulesQuery } from "@/health/alerts";
import { createRule, ruleActions } from "./ruleSheets";

const NONE: ClusterRow[] = [];
const STATES = {
  on: { tone: "ok", icon: "ok", word: "alerts.on" },
  muted: { tone: "quiet", icon: "clock", word: "alerts.muted" },
  off: { tone: "quiet", icon: "lock", word: "alerts.off" },
} as const;

function stateOf({ enabled, muted }: RuleRow): keyof typeof STATES {
  return !enabled ? "off" : muted ? "muted" : "on";
}

/** Thresholds on the metrics, in all clusters. */
export function RulesCard() {
  const { t, i18n } = useTranslation("health");
  const format = useFormat();
  const canWrite = useCanWrite("health");
  const canCreate = useCanWrite("health", "create");
  const query = useQuery(rulesQuery());
  const fsid = useFsid();
  const clusters = { rows: useQuery(queries.clusters()).data?.data ?? NONE, only: useIsLimited() ? fsid : undefined };
  const catalogue = useQuery({ ...graphQueries.catalogue(fsid), enabled: canCreate });
  const measures = catalogue.data?.data.measures;
  const columns = useMemo<Column<RuleRow>[]>(
    () => [
      plainColumn("name", t("alerts.name"), (row) => row.name),
      {
        key: "condition",
        title: t("alerts.condition"),
        cell: (row) =>
          t(`alerts.${row.condition}${row.lasting ? "" : "Once"}`, {
            what: measureName(row, t),
            scope: t(`alerts.scopes.${row.scope}`),
            value: formatValue(row.threshold, row.unit, i18n.language),
            time: format.duration(row.lasting),
          }),
      },
      {
        key: "severity",
        title: t("alerts.severity"),
        cell: (row) => t(`alerts.severities.${row.severity}`),
        optional: true,
      },
      {
        key: "state",
        title: t("alerts.state"),
        cell: (row) => {
          const { tone, icon, word } = STATES[stateOf(row)];
          return (
            <StateMark tone={tone} icon={icon}>
              {t(word)}
            </StateMark>
          );
        },
        sort: stateOf,
      },
    ],
    [t, i18n.language, format],
  );
  return (
    <Card
      title={t("alerts.rules")}
      query={query}
      actions={
        canCreate &&
        measures && <NewButton run={(from) => createRule(measures, clusters, t, from)}>{t("alerts.create")}</NewButton>
      }
    >
      {(rows) => (
        <>
          <Hint mb="xs">{t("alerts.rulesLead")}</Hint>
          <Missing parts={[{ what: t("alerts.create"), query: catalogue }]} />
          <DataTable
            main="rules"
            caption={t("alerts.rulesCaption")}
            columns={columns}
            rows={rows}
            rowKey={(row) => row.id}
            rowName={(row) => row.name}
            empty={t("alerts.rulesEmpty")}
            actions={canWrite ? (row) => ruleActions(row, clusters, t) : undefined}
          />
        </>
      )}
    </Card>
  );
}
