import { SegmentedControl } from "@mantine/core";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import type { Data } from "@/api/read";
import { choice, text, useUrlState } from "@/app/urlState";
import { Card } from "@/components/Card";
import { type Column, DataTable } from "@/components/DataTable";
import { StateMark } from "@/components/StateMark";
import { useServerList } from "@/components/useServerList";
import { useFormat } from "@/format/useFormat";
import { EVERY } from "./data";

type AuditRow = Data<"/api/v2/audit"> extends { results: (infer R)[] } ? R : never;

/** `find` is the table's own: the server looks for it in the paths. */
const SEARCH = { show: choice(["all", "refused"], "all"), find: text() };

export function AuditCard() {
  const { t } = useTranslation("admin");
  const format = useFormat();
  const [{ show, find }, set] = useUrlState(SEARCH);
  const words = useMemo(
    () => ({ status: show === "refused" ? "4xx" : undefined, path__contains: find || undefined }),
    [show, find],
  );
  const list = useServerList<AuditRow>(["audit"], "/api/v2/audit", words, { every: EVERY });
  const columns = useMemo<Column<AuditRow>[]>(
    () => [
      { key: "when", title: t("audit.when"), cell: (row) => <time dateTime={row.when}>{format.full(row.when)}</time> },
      { key: "user", title: t("audit.user"), cell: (row) => row.user || t("audit.nobody") },
      { key: "method", title: t("audit.method"), cell: (row) => <span className="calamari-code">{row.method}</span> },
      {
        key: "path",
        title: t("audit.path"),
        cell: (row) => <span className="calamari-code calamari-break">{row.path}</span>,
      },
      {
        key: "status",
        title: t("audit.status"),
        cell: (row) => {
          if (row.status === null) return t("audit.unknown");
          const fine = row.status === 0 || (row.status >= 200 && row.status < 400);
          return (
            <StateMark tone={fine ? "quiet" : "err"} icon={fine ? "ok" : "error"}>
              {row.status}
            </StateMark>
          );
        },
      },
      { key: "outcome", title: t("audit.outcome"), cell: (row) => row.outcome?.status ?? row.summary, optional: true },
      { key: "from", title: t("audit.from"), cell: (row) => row.remote_address, optional: true },
      {
        key: "body",
        title: t("audit.body"),
        cell: (row) => <span className="calamari-code calamari-break">{row.body}</span>,
        extra: true,
      },
    ],
    [t, format],
  );
  return (
    <Card title={t("tab.audit")} titleHidden query={list.query} lines={8}>
      {() => (
        <DataTable
          main="audit"
          caption={t("audit.caption")}
          columns={columns}
          rows={list.rows}
          rowKey={(row) => row.id}
          remote={list.remote}
          empty={t("audit.empty")}
          toolbar={
            <SegmentedControl
              size="xs"
              aria-label={t("audit.show")}
              value={show}
              onChange={(value) => set({ show: value as "all" | "refused" })}
              data={(["all", "refused"] as const).map((value) => ({ value, label: t(`audit.${value}`) }))}
            />
          }
        />
      )}
    </Card>
  );
}
