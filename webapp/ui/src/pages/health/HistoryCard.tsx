import { SegmentedControl } from "@mantine/core";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { PageLink, useFsid } from "@/app/links";
import { choice, text, useUrlState } from "@/app/urlState";
import { Card } from "@/components/Card";
import { type Column, DataTable } from "@/components/DataTable";
import { Moment } from "@/components/Moment";
import { StateMark } from "@/components/StateMark";
import { useServerList } from "@/components/useServerList";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import classes from "@/health/Health.module.css";
import { type HistoryRow, historyKey, historyPath, historyWords } from "@/health/data";

/** `find` is the table's own: the server looks for it. */
const SEARCH = { show: choice(["all", "now", "errors"], "all"), find: text() };
const SHOWS = ["all", "now", "errors"] as const;
/** Marks a time in which the health was not known. It is no check of Ceph, so it has no page. */
const NO_CONTACT = "CALAMARI_NO_CONTACT";

/** Every appearance of a check, newest first; of one check alone when its `code` is given. */
export function HistoryCard({ code }: { code?: string }) {
  const { t } = useTranslation("health");
  const fsid = useFsid();
  const [{ show, find }, set] = useUrlState(SEARCH);
  const words = useMemo(() => historyWords(find, show, code), [find, show, code]);
  const list = useServerList<HistoryRow>(historyKey(fsid), historyPath(fsid), words);
  const columns = useColumns(code === undefined);
  return (
    <Card title={t("history.title")} titleHidden={code === undefined} query={list.query} lines={8}>
      {() => (
        <DataTable
          main={code === undefined ? "healthHistory" : "checkHistory"}
          caption={t("history.caption")}
          columns={columns}
          rows={list.rows}
          rowKey={(row) => row.id}
          remote={list.remote}
          empty={t("history.empty")}
          toolbar={
            <SegmentedControl
              size="xs"
              aria-label={t("history.show")}
              value={show}
              onChange={(value) => set({ show: value as typeof show })}
              data={SHOWS.map((value) => ({ value, label: t(`history.${value}`) }))}
            />
          }
        />
      )}
    </Card>
  );
}

function useColumns(withCode: boolean): Column<HistoryRow>[] {
  const { t } = useTranslation("health");
  return useMemo(
    () => [
      ...(withCode
        ? [
            {
              key: "code",
              title: t("column.code"),
              cell: (row: HistoryRow) =>
                row.code === NO_CONTACT ? row.code : <PageLink page="health" id={row.code} />,
            },
          ]
        : []),
      { key: "message", title: t("column.message"), cell: (row) => row.message },
      {
        key: "severity",
        title: t("column.severity"),
        cell: (row) =>
          row.severity === "HEALTH_ERR" ? (
            <StateMark tone="err">{t("severity.err")}</StateMark>
          ) : (
            <StateMark tone="warn">{t("severity.warn")}</StateMark>
          ),
      },
      { key: "from", title: t("column.from"), cell: (row) => <Moment time={row.from} className={classes.since} /> },
      {
        key: "to",
        title: t("column.to"),
        cell: (row) =>
          row.to ? (
            <Moment time={row.to} className={classes.since} />
          ) : (
            <StateMark tone="info" icon="clock">
              {t("history.there")}
            </StateMark>
          ),
      },
      { key: "lasted", title: t("column.lasted"), cell: (row) => <Lasted row={row} />, end: true, optional: true },
    ],
    [t, withCode],
  );
}

function Lasted({ row }: { row: HistoryRow }) {
  const format = useFormat();
  const now = useNow();
  if (!row.from) return null;
  return (
    <span className={classes.since}>
      {format.duration(((row.to ? Date.parse(row.to) : now) - Date.parse(row.from)) / 1000)}
    </span>
  );
}
