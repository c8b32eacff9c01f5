import type { TFunction } from "i18next";
import type { Column } from "@/components/DataTable";
import { type Look, StateMark } from "@/components/StateMark";
import classes from "./Configuration.module.css";
import { type OptionRow, whoOf } from "./data";

type T = TFunction<"configuration">;

export function optionColumns(t: T, onOpen: (row: OptionRow) => void): Column<OptionRow>[] {
  return [
    {
      key: "name",
      title: t("option.column.name"),
      cell: (row) => (
        <button
          type="button"
          className={`calamari-linkbutton ${classes.name}`}
          title={row.description || undefined}
          onClick={() => onOpen(row)}
        >
          {row.name}
        </button>
      ),
      field: "name",
    },
    { key: "value", title: t("option.column.value"), cell: (row) => <Value row={row} t={t} /> },
    { key: "source", title: t("option.column.source"), cell: (row) => <Source row={row} t={t} />, field: "source" },
    { key: "who", title: t("option.column.who"), cell: whoOf, optional: true },
    {
      key: "default",
      title: t("option.column.default"),
      cell: (row) => <Code>{row.secret ? null : row.default}</Code>,
      optional: true,
    },
    {
      key: "effect",
      title: t("option.column.effect"),
      cell: (row) =>
        row.needs_restart === null ? null : (
          <span className={classes.line}>{t(row.needs_restart ? "option.restart" : "option.atOnce")}</span>
        ),
      optional: true,
    },
    { key: "services", title: t("option.column.services"), cell: (row) => row.services.join(", "), extra: true },
    { key: "level", title: t("option.column.level"), cell: (row) => levelText(row, t), field: "level", extra: true },
    { key: "type", title: t("option.column.type"), cell: (row) => row.type, field: "type", extra: true },
    { key: "description", title: t("option.column.description"), cell: (row) => row.description, extra: true },
  ];
}

export function levelText({ level }: OptionRow, t: T) {
  return level === "basic" || level === "advanced" || level === "dev" ? t(`option.levels.${level}`) : level;
}

/** Long values are cut by the style, not by the text: they stay searchable and can be copied. */
export function Code({ children }: { children: string | null }) {
  if (!children) return null;
  return (
    <span className={`calamari-code ${classes.clip}`} title={children}>
      {children}
    </span>
  );
}

export function Value({ row, t }: { row: OptionRow; t: T }) {
  if (row.secret && row.value === null) return <span className="calamari-quiet">{t("option.secret")}</span>;
  if (row.value === "") return <span className="calamari-quiet">{t("option.emptyValue")}</span>;
  return <Code>{row.value}</Code>;
}

const SOURCES: Record<string, Look> = {
  default: { tone: "quiet", icon: "ok" },
  database: { tone: "info", icon: "edit" },
  mon: { tone: "info", icon: "edit" },
  file: { tone: "warn", icon: "warning" },
  override: { tone: "warn", icon: "warning" },
};

export function Source({ row: { source }, t }: { row: OptionRow; t: T }) {
  const look = SOURCES[source];
  if (!look) return source;
  return <StateMark {...look}>{t(`option.sources.${source as "default"}`)}</StateMark>;
}
