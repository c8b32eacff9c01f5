import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { useFsid } from "@/app/links";
import { CardButton, PageButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { Facts } from "@/components/Facts";
import { Page } from "@/components/Page";
import { editAction, removeAction, type RowAction } from "@/components/RowMenu";
import { TabbedView } from "@/components/TabbedView";
import { useCanWrite } from "@/components/useCan";
import { type CrushBucket, crushTree } from "@/maps/crushTree";
import { PastTab } from "@/past/PastTab";
import { crushQueries } from "./data";
import { type RuleRow, useRuleSheets, useTunableSheets, writeStep } from "./ruleSheets";
import { TreeCard } from "./TreeCard";

export default function CrushPage() {
  const { t } = useTranslation(["crush", "past"]);
  const fsid = useFsid();
  const tabs = useMemo(
    () => [
      { key: "tree", label: t("tab.tree"), content: () => <TreeCard fsid={fsid} /> },
      { key: "rules", label: t("tab.rules"), content: () => <Rules fsid={fsid} /> },
      { key: "tunables", label: t("tab.tunables"), content: () => <Tunables fsid={fsid} /> },
      { key: "past", label: t("tab", { ns: "past" }), content: () => <PastTab subject="crush" /> },
    ],
    [t, fsid],
  );
  return (
    <Page page="crush" lead={t("lead")}>
      <TabbedView label={t("title")} tabs={tabs} />
    </Page>
  );
}

function Rules({ fsid }: { fsid: string }) {
  const { t } = useTranslation("crush");
  const canWrite = useCanWrite("crush");
  const sheets = useRuleSheets(fsid);
  const query = useQuery(crushQueries.rules(fsid));
  const nodes = useQuery(crushQueries.nodes(fsid)).data?.data;
  const types = useQuery(crushQueries.types(fsid)).data?.data;
  const classes = useQuery(crushQueries.classes(fsid)).data?.data;
  const choices = useMemo(
    () => ({
      roots: crushTree((nodes ?? []) as CrushBucket[]).roots.map(({ name }) => name),
      types: (types ?? []).map(({ name }) => name),
      classes: (classes ?? []).map(({ name }) => name),
    }),
    [nodes, types, classes],
  );
  const columns = useMemo<Column<RuleRow>[]>(() => {
    const steps = (rule: RuleRow) => rule.steps.map(writeStep).join(" → ");
    return [
      plainColumn("id", t("column.id"), (rule) => rule.id, { end: true }),
      plainColumn("name", t("column.name"), (rule) => rule.name),
      plainColumn("type", t("column.type"), (rule) => rule.type),
      plainColumn("osds", t("column.osds"), (rule) => rule.osd_count, { end: true }),
      {
        key: "steps",
        title: t("column.steps"),
        cell: (rule) => <span className="calamari-code">{steps(rule)}</span>,
        sort: steps,
      },
    ];
  }, [t]);
  const actions = (rule: RuleRow): RowAction[] => [
    editAction(t("rule.edit"), (from) => sheets.edit(rule, from)),
    removeAction(t("rule.remove"), (from) => sheets.remove(rule, from)),
  ];
  return (
    <Card title={t("tab.rules")} query={query} titleHidden>
      {(rows) => (
        <DataTable
          main="crush-rules"
          caption={t("tab.rules")}
          columns={columns}
          rows={rows as RuleRow[]}
          rowKey={({ id }) => id}
          rowName={({ name }) => name}
          empty={t("noRules")}
          actions={canWrite ? actions : undefined}
          toolbar={canWrite && <PageButton run={(from) => sheets.create(choices, from)}>{t("rule.create")}</PageButton>}
        />
      )}
    </Card>
  );
}

function Tunables({ fsid }: { fsid: string }) {
  const { t } = useTranslation("crush");
  const canWrite = useCanWrite("crush");
  const sheets = useTunableSheets(fsid);
  const query = useQuery(crushQueries.tunables(fsid));
  const types = useQuery(crushQueries.types(fsid));
  const now = query.data?.data;
  return (
    <div className="calamari-grid">
      <Card
        title={t("tab.tunables")}
        query={query}
        lines={10}
        actions={
          canWrite &&
          now && (
            <>
              <CardButton run={(from) => sheets.profile(from)}>{t("tunable.profile")}</CardButton>
              <CardButton run={(from) => sheets.values(now, from)}>{t("tunable.values")}</CardButton>
            </>
          )
        }
      >
        {(body) => <Facts facts={Object.entries(body).map(([label, value]) => ({ label, value: String(value) }))} />}
      </Card>
      <Card title={t("types")} query={types} lines={10}>
        {(rows) => <Facts facts={rows.map(({ id, name }) => ({ label: String(id), value: name }))} />}
      </Card>
    </div>
  );
}
