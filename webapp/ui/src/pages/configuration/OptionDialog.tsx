import { Button, Group, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { useUrlState, text } from "@/app/urlState";
import { Dialog } from "@/components/Dialog";
import { DataTable } from "@/components/DataTable";
import { Facts } from "@/components/Facts";
import { ObjectGate } from "@/components/ObjectGate";
import { useCanWrite } from "@/components/useCan";
import { Code, levelText, Source, Value } from "./columns";
import classes from "./Configuration.module.css";
import { configurationQueries, type OptionRow, whoOf } from "./data";
import { rangeText, useOptionSheets } from "./optionSheets";

const SEARCH = { option: text() };

/** An option's documentation, where it is set, and its actions. */
export function OptionDialog({ fsid, name, onClose }: { fsid: string; name: string; onClose: () => void }) {
  const { t } = useTranslation("configuration");
  const query = useQuery(configurationQueries.option(fsid, name));
  const rows = query.data?.data;
  return (
    <Dialog opened onClose={onClose} title={t("option.title", { name })} size="xl">
      <ObjectGate page="configuration" name={name} query={query} found={rows?.length ? rows : undefined}>
        {(found) => <Option fsid={fsid} rows={found} onClose={onClose} />}
      </ObjectGate>
    </Dialog>
  );
}

function Option({ fsid, rows, onClose }: { fsid: string; rows: OptionRow[]; onClose: () => void }) {
  const { t } = useTranslation(["configuration", "common"]);
  const canWrite = useCanWrite("config");
  const sheets = useOptionSheets(fsid);
  const [, setUrl] = useUrlState(SEARCH);
  const [row] = rows as [OptionRow];
  const stored = rows.filter(({ source }) => source === "database");
  const range = rangeText(row, t);
  return (
    <div className="calamari-stack">
      {row.description && <Text>{row.description}</Text>}
      {row.long_description && (
        <Text size="sm" className={classes.text}>
          {row.long_description}
        </Text>
      )}
      <Facts
        facts={[
          { label: t("option.column.default"), value: row.secret ? null : <Code>{row.default}</Code> },
          { label: t("option.values"), value: row.enum_values.length ? row.enum_values.join(", ") : range },
          {
            label: t("option.column.effect"),
            value: row.needs_restart === null ? null : t(row.needs_restart ? "option.restart" : "option.atOnce"),
          },
          { label: t("option.column.level"), value: levelText(row, t) },
          { label: t("option.column.services"), value: row.services.join(", ") },
          {
            label: t("option.seeAlso"),
            value: row.see_also.length > 0 && (
              <Group gap="xs">
                {row.see_also.map((other) => (
                  <button
                    key={other}
                    type="button"
                    className="calamari-linkbutton"
                    onClick={() => setUrl({ option: other })}
                  >
                    {other}
                  </button>
                ))}
              </Group>
            ),
          },
        ].map((fact) => ({ ...fact, value: fact.value || null }))}
      />
      {row.settable === false && <Text size="sm">{t("option.notSettable")}</Text>}
      {stored.length > 0 && (
        <DataTable
          caption={t("option.places")}
          columns={[
            { key: "who", title: t("option.column.who"), cell: whoOf },
            { key: "value", title: t("option.column.value"), cell: (one) => <Value row={one} t={t} /> },
            {
              key: "source",
              title: t("option.column.source"),
              cell: (one) => <Source row={one} t={t} />,
              optional: true,
            },
          ]}
          rows={stored}
          rowKey={(one) => one.id}
          rowName={whoOf}
          empty={t("none", { ns: "common" })}
          actions={
            canWrite
              ? (one) =>
                  sheets.actionsOf(one).map((each) => ({
                    ...each,
                    run: (from) => {
                      onClose();
                      each.run(from);
                    },
                  }))
              : undefined
          }
        />
      )}
      {canWrite && row.settable !== false && (
        <Group justify="flex-end">
          <Button
            onClick={() => {
              onClose();
              void sheets.set(row, stored.length === 1 ? whoOf(stored[0]!) : "");
            }}
          >
            {t(stored.length === 1 ? "option.change" : "option.set")}
          </Button>
        </Group>
      )}
    </div>
  );
}
