import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import type { EventRow } from "@/api/types";
import { Card } from "@/components/Card";
import { type Column, DataTable } from "@/components/DataTable";
import { LOOK } from "@/components/eventLook";
import { StateMark } from "@/components/StateMark";
import { useServerList } from "@/components/useServerList";
import { useFormat } from "@/format/useFormat";

interface ObjectHistoryProps {
  title: string;
  caption: string;
  empty: string;
  /** Of its list of events: where it is read, with which words, and under which key. */
  path: string;
  words?: Record<string, string>;
  queryKey: readonly unknown[];
}

const NO_WORDS = {};

/** What happened to one OSD, host, …, newest first. `words` must stay the same object. */
export function ObjectHistory({ title, caption, empty, path, words = NO_WORDS, queryKey }: ObjectHistoryProps) {
  const { t } = useTranslation("events");
  const format = useFormat();
  const { rows, remote, query } = useServerList<EventRow>(queryKey, path, words);
  const columns = useMemo<Column<EventRow>[]>(
    () => [
      { key: "when", title: t("column.when"), cell: (event) => event.when && format.full(event.when) },
      {
        key: "severity",
        title: t("column.severity"),
        cell: (event) => <StateMark {...LOOK[event.severity]}>{t(`severity.${event.severity}`)}</StateMark>,
      },
      { key: "message", title: t("column.message"), cell: (event) => event.message },
    ],
    [t, format],
  );
  return (
    <Card title={title} query={query} lines={6}>
      {() => (
        <DataTable
          caption={caption}
          columns={columns}
          rows={rows}
          rowKey={(event) => event.id ?? ""}
          empty={empty}
          remote={remote}
          maxHeight="max(20rem, calc(100dvh - 18rem))"
        />
      )}
    </Card>
  );
}
