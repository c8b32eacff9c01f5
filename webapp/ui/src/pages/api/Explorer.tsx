import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { text, useUrlState } from "@/app/urlState";
import { Card } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { CallForm } from "./CallForm";
import { type Operation, schemaQuery } from "./schema";

const SEARCH = { call: text() };

/** Every call of this server's schema; those that read can be tried here. */
export function Explorer() {
  const { t } = useTranslation("api");
  const query = useQuery(schemaQuery);
  const [{ call }, set] = useUrlState(SEARCH);
  const columns = useMemo<Column<Operation>[]>(
    () => [
      {
        key: "path",
        title: t("explorer.path"),
        cell: (row) => (
          <button
            type="button"
            className="calamari-linkbutton calamari-code calamari-break"
            onClick={() => set({ call: row.key }, { push: true })}
          >
            {row.path.replace("/api/v2/", "")}
          </button>
        ),
        sort: (row) => row.path,
      },
      {
        key: "method",
        title: t("explorer.method"),
        cell: (row) => <span className="calamari-code">{row.method}</span>,
        sort: (row) => row.method,
      },
      plainColumn("summary", t("explorer.summary"), (row) => row.summary, { optional: true }),
    ],
    [t, set],
  );
  const chosen = query.data?.data.find(({ key }) => key === call);
  return (
    <div className="calamari-halves">
      <Card title={t("tab.explorer")} titleHidden query={query} lines={10}>
        {(rows) => (
          <DataTable
            main="calls"
            caption={t("explorer.caption")}
            columns={columns}
            rows={rows}
            rowKey={(row) => row.key}
            onOpen={(row) => set({ call: row.key }, { push: true })}
            empty={t("explorer.empty")}
          />
        )}
      </Card>
      {chosen ? (
        <CallForm key={chosen.key} operation={chosen} />
      ) : (
        <Card title={t("explorer.try")}>
          <Text className="calamari-quiet">{t("explorer.choose")}</Text>
        </Card>
      )}
    </div>
  );
}
