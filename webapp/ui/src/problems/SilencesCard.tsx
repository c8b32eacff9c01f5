import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import { NewButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { Moment } from "@/components/Moment";
import type { RowAction } from "@/components/RowMenu";
import { type Look, StateMark } from "@/components/StateMark";
import { useCanWrite } from "@/components/useCan";
import { type SilenceRow, silencesQuery } from "./data";
import classes from "./Problems.module.css";
import { covered, createSilence, endSilence } from "./sheets";

const LOOKS: Record<SilenceRow["state"], Look> = {
  pending: { tone: "quiet", icon: "clock" },
  active: { tone: "info", icon: "pause" },
  ended: { tone: "quiet", icon: "cancel" },
};

export function SilencesCard() {
  const { t } = useTranslation("problems");
  const query = useQuery(silencesQuery());
  const clusters = useQuery(queries.clusters()).data?.data ?? [];
  const mayCreate = useCanWrite("health", "create");
  const mayEnd = useCanWrite("health", "delete");
  const columns: Column<SilenceRow>[] = [
    {
      key: "state",
      title: t("state"),
      cell: ({ state }) => <StateMark {...LOOKS[state]}>{t(`states.${state}`)}</StateMark>,
    },
    { key: "covers", title: t("covers"), cell: (row) => <div className={classes.text}>{covered(row, clusters)}</div> },
    { key: "reason", title: t("reason"), cell: (row) => <div className={classes.text}>{row.reason}</div> },
    { key: "start", title: t("start"), cell: (row) => <Moment time={row.starts_at} />, optional: true },
    { key: "until", title: t("until"), cell: (row) => <Moment time={row.ends_at} /> },
    { ...plainColumn<SilenceRow>("user", t("user"), (row) => row.user), optional: true },
  ];
  const end = (row: SilenceRow): RowAction => ({
    key: "end",
    label: t("end.action"),
    icon: "cancel",
    run: (returnTo) => endSilence(row, clusters, t, returnTo),
  });
  return (
    <Card
      title={t("silences.title")}
      query={query}
      actions={
        mayCreate && <NewButton run={(from) => createSilence(clusters, t, from)}>{t("silence.title")}</NewButton>
      }
    >
      {(rows) => (
        <DataTable
          caption={t("silences.caption")}
          columns={columns}
          rows={rows}
          rowKey={(row) => row.id}
          rowName={(row) => row.reason}
          empty={t("silences.empty")}
          actions={mayEnd ? (row) => (row.state === "ended" ? [] : [end(row)]) : undefined}
        />
      )}
    </Card>
  );
}
