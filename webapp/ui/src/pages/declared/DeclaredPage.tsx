import { Button } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { type Column, DataTable } from "@/components/DataTable";
import { Page } from "@/components/Page";
import { useCanWrite } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import { type Declared, declared } from "./data";
import { DeclaredMark } from "./marks";
import { adopt, edit } from "./sheets";

export default function DeclaredPage() {
  const { t } = useTranslation("declared");
  const format = useFormat();
  const query = useQuery(declared.all());
  const clusters = useQuery(queries.clusters()).data?.data ?? [];
  const loose = clusters.filter(({ id }) => query.data?.data.every(({ fsid }) => fsid !== id));
  const taken = query.data?.data.map(({ id }) => id) ?? [];
  const mayWrite = useCanWrite("orchestrator", "create");
  const columns = useMemo<Column<Declared>[]>(
    () => [
      { key: "name", title: t("name"), cell: ({ id }) => <PageLink page="declared" id={id} />, sort: ({ id }) => id },
      { key: "state", title: t("state"), cell: (row) => <DeclaredMark row={row} />, sort: ({ state }) => state },
      {
        key: "plan",
        title: t("plan.title"),
        cell: ({ plan }) =>
          plan.length
            ? t("plan.done", { done: plan.filter(({ done }) => done).length, all: plan.length })
            : t("plan.empty"),
      },
      { key: "drift", title: t("drift"), cell: ({ drift }) => drift.length, optional: true },
      {
        key: "changed",
        title: t("document"),
        cell: (row) =>
          t("history.line", { version: row.version, user: row.changed_by, time: format.full(row.changed_at) }),
        optional: true,
      },
    ],
    [t, format],
  );
  const actions = mayWrite && (
    <>
      {loose.length > 0 && (
        <Button variant="default" onClick={(event) => adopt(loose, t, event.currentTarget, taken)}>
          {t("adopt.title")}
        </Button>
      )}
      <Button onClick={(event) => edit(undefined, t, event.currentTarget, taken)}>{t("declare")}</Button>
    </>
  );
  return (
    <Page page="declared" lead={t("lead")} actions={actions}>
      <Card title={t("title")} titleHidden query={query} lines={3}>
        {(rows) => (
          <DataTable
            main="declared"
            caption={t("title")}
            columns={columns}
            rows={rows}
            rowKey={({ id }) => id}
            empty={t("empty")}
          />
        )}
      </Card>
    </Page>
  );
}
