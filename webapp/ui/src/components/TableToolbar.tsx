import { ActionIcon, Menu } from "@mantine/core";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { prefer, usePreferences } from "@/app/preferences";
import { Icon } from "@/icons";
import { CardButton } from "./buttons";
import classes from "./DataTable.module.css";
import { FilterInput } from "./FilterInput";
import type { RowAction } from "./RowMenu";

interface Props {
  name: string;
  caption: string;
  columns: { key: string; title: string; extra?: boolean }[];
  find: string;
  onFind: (find: string) => void;
  shown: number;
  total: number | undefined;
  selected: number;
  bulk: RowAction[];
  onClear: () => void;
  children: ReactNode;
}

/** Above a page's main table: filter, what is selected, which columns there are. */
export function TableToolbar(props: Props) {
  const { t } = useTranslation();
  const { shown, total, selected } = props;
  return (
    <div className={classes.toolbar}>
      <FilterInput
        className={classes.find}
        aria-label={t("table.filter", { what: props.caption })}
        placeholder={t("table.filterHint")}
        leftSection={<Icon name="search" size={14} />}
        value={props.find}
        onValue={props.onFind}
        data-filter
      />
      {props.children}
      {selected > 0 && (
        <div className={classes.bulk} role="group" aria-label={t("table.selected", { count: selected })}>
          <span>{t("table.selected", { count: selected })}</span>
          {props.bulk.map(({ key, label, icon, run }) => (
            <CardButton key={key} icon={icon} run={run}>
              {label}
            </CardButton>
          ))}
          <ActionIcon
            variant="subtle"
            color="gray"
            size="sm"
            aria-label={t("table.clearSelection")}
            onClick={props.onClear}
          >
            <Icon name="cancel" size={14} />
          </ActionIcon>
        </div>
      )}
      <span className={classes.count} role="status">
        {total !== undefined && total !== shown
          ? t("table.rowsOf", { shown, total })
          : t("table.rows", { count: shown })}
      </span>
      <ColumnMenu name={props.name} columns={props.columns} />
    </div>
  );
}

function ColumnMenu({ name, columns }: Pick<Props, "name" | "columns">) {
  const { t } = useTranslation();
  const { hidden } = usePreferences();
  const here = hidden[name] ?? columns.filter(({ extra }) => extra).map(({ key }) => key);
  const toggle = (key: string) =>
    prefer({ hidden: { ...hidden, [name]: here.includes(key) ? here.filter((one) => one !== key) : [...here, key] } });
  return (
    <Menu closeOnItemClick={false}>
      <Menu.Target>
        <ActionIcon variant="default" size={30} aria-label={t("table.columns")} title={t("table.columns")}>
          <Icon name="columns" size={15} />
        </ActionIcon>
      </Menu.Target>
      <Menu.Dropdown aria-label={t("table.columns")}>
        {/* The first one names the row: it stays. */}
        {columns.slice(1).map(({ key, title }) => (
          <Menu.CheckboxItem
            key={key}
            checked={!here.includes(key)}
            checkIcon={<Icon name="ok" size={14} />}
            onChange={() => toggle(key)}
          >
            {title}
          </Menu.CheckboxItem>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
}
