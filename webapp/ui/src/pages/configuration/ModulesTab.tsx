import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { type Column, DataTable } from "@/components/DataTable";
import { StateMark } from "@/components/StateMark";
import { useCanWrite } from "@/components/useCan";
import classes from "./Configuration.module.css";
import { configurationQueries, type ModuleRow } from "./data";
import { useModuleSheets } from "./moduleSheets";

/** Modules of the managers: what each is for, whether it runs, and the way to its options. */
export function ModulesTab({ fsid }: { fsid: string }) {
  const { t } = useTranslation("configuration");
  const canWrite = useCanWrite("config", "update");
  const { actionsOf, purposeOf } = useModuleSheets(fsid);
  const query = useQuery(configurationQueries.modules(fsid));
  const columns = useMemo<Column<ModuleRow>[]>(
    () => [
      {
        key: "name",
        title: t("module.column.name"),
        cell: (row) => <span className="calamari-code">{row.id}</span>,
        sort: (row) => row.id,
      },
      {
        key: "state",
        title: t("module.column.state"),
        cell: (row) => <State row={row} />,
        sort: (row) => `${row.enabled} ${row.always_on}`,
      },
      {
        key: "purpose",
        title: t("module.column.purpose"),
        cell: (row) => <div className={classes.meaning}>{row.error ?? purposeOf(row.id)}</div>,
        sort: (row) => purposeOf(row.id),
        optional: true,
      },
      {
        key: "options",
        title: t("module.column.options"),
        cell: (row) => <Options row={row} />,
        sort: (row) => row.options.length,
        end: true,
      },
    ],
    [t, purposeOf],
  );
  return (
    <Card title={t("tab.modules")} titleHidden query={query} lines={10}>
      {(rows) => (
        <DataTable
          main="modules"
          caption={t("module.caption")}
          columns={columns}
          rows={rows}
          rowKey={(row) => row.id}
          actions={canWrite ? actionsOf : undefined}
          empty={t("module.none")}
        />
      )}
    </Card>
  );
}

function State({ row: { enabled, always_on: always, can_run: can } }: { row: ModuleRow }) {
  const { t } = useTranslation("configuration");
  if (can === false)
    return (
      <StateMark tone={enabled ? "err" : "quiet"} icon={enabled ? "error" : "cancel"}>
        {t("module.state.broken")}
      </StateMark>
    );
  if (always)
    return (
      <StateMark tone="ok" icon="lock">
        {t("module.state.always")}
      </StateMark>
    );
  if (enabled) return <StateMark tone="ok">{t("module.state.enabled")}</StateMark>;
  return (
    <StateMark tone="quiet" icon="cancel">
      {t("module.state.disabled")}
    </StateMark>
  );
}

/** They are options like all others: the first tab shows and sets them. */
function Options({ row: { id, options } }: { row: ModuleRow }) {
  const { t } = useTranslation("configuration");
  if (options.length === 0) return null;
  const set = options.filter((option) => option.is_set).length;
  return (
    <PageLink
      page="configuration"
      search={{ find: `mgr/${id}/`, level: "dev" }}
      className={`calamari-link ${classes.line}`}
    >
      {set > 0
        ? t("module.optionsSet", { count: options.length, set })
        : t("module.options", { count: options.length })}
      <span className="calamari-hidden">{t("module.ofModule", { name: id })}</span>
    </PageLink>
  );
}
