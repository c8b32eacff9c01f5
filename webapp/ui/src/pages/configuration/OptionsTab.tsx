import { NativeSelect, SegmentedControl } from "@mantine/core";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { keys } from "@/api/keys";
import { choice, order, text, useUrlState } from "@/app/urlState";
import { Card } from "@/components/Card";
import { DataTable } from "@/components/DataTable";
import type { RowAction } from "@/components/RowMenu";
import { asOptions } from "@/components/sheets";
import { useCanWrite } from "@/components/useCan";
import { useServerList } from "@/components/useServerList";
import { optionColumns } from "./columns";
import { DaemonInput } from "./DaemonInput";
import type { OptionRow } from "./data";
import { OptionDialog } from "./OptionDialog";
import { useOptionSheets } from "./optionSheets";

const LEVELS = { basic: "basic", advanced: "basic,advanced", dev: undefined } as const;
/** As `config help` names them; most options apply to all daemons or name no service. */
const SERVICES = ["common", "mon", "mgr", "osd", "mds", "rgw", "rbd", "rbd-mirror"] as const;

/** `find` and `sort` are the table's own. */
const SEARCH = {
  show: choice(["all", "set", "daemon"], "all"),
  level: choice(["basic", "advanced", "dev"], "advanced"),
  service: text(),
  daemon: text("osd.0"),
  option: text(),
  find: text(),
  sort: order(["name", "source", "level", "type"]),
};

/** Every option of the configuration database, and what single daemons use. */
export function OptionsTab({ fsid }: { fsid: string }) {
  const { t } = useTranslation("configuration");
  const canWrite = useCanWrite("config");
  const sheets = useOptionSheets(fsid);
  const [{ show, level, service, daemon, option, find, sort }, set] = useUrlState(SEARCH);
  const words = useMemo(
    () => ({
      all: show === "all" ? "true" : undefined,
      daemon: show === "daemon" ? daemon : undefined,
      // What was set is worth seeing whatever its level is.
      level__in: show === "all" ? LEVELS[level] : undefined,
      service: service || undefined,
      find: find.slice(0, 200) || undefined,
      // What is set comes before what has its default.
      sort: sort || "source,name",
    }),
    [show, daemon, level, service, find, sort],
  );
  const list = useServerList<OptionRow>(
    [...keys.resource(fsid, "config_option"), "list"],
    `/api/v2/cluster/${fsid}/config_option`,
    words,
  );
  const columns = useMemo(() => optionColumns(t, (row) => set({ option: row.name }, { push: true })), [t, set]);
  const actions = (row: OptionRow): RowAction[] => [
    { key: "detail", label: t("option.detail"), run: () => set({ option: row.name }, { push: true }) },
    ...sheets.actionsOf(row),
  ];
  return (
    <>
      <Card title={t("tab.options")} titleHidden query={list.query} lines={10}>
        {() => (
          <DataTable
            main="options"
            caption={t("option.caption")}
            columns={columns}
            rows={list.rows}
            rowKey={(row) => row.id}
            rowName={(row) => row.name}
            onOpen={(row) => set({ option: row.name }, { push: true })}
            actions={canWrite ? actions : undefined}
            remote={list.remote}
            empty={t(show === "set" ? "option.noneSet" : "option.none")}
            toolbar={
              <>
                <SegmentedControl
                  size="xs"
                  aria-label={t("option.show")}
                  value={show}
                  onChange={(value) => set({ show: value as typeof show })}
                  data={(["all", "set", "daemon"] as const).map((value) => ({
                    value,
                    label: t(`option.showing.${value}`),
                  }))}
                />
                {show === "daemon" && (
                  <DaemonInput fsid={fsid} daemon={daemon} onDaemon={(name) => set({ daemon: name })} />
                )}
                {show === "all" && (
                  <NativeSelect
                    size="xs"
                    aria-label={t("option.level")}
                    value={level}
                    onChange={(event) => set({ level: event.currentTarget.value as typeof level })}
                    data={(["basic", "advanced", "dev"] as const).map((value) => ({
                      value,
                      label: t(`option.upTo.${value}`),
                    }))}
                  />
                )}
                <NativeSelect
                  size="xs"
                  aria-label={t("option.service")}
                  value={service}
                  onChange={(event) => set({ service: event.currentTarget.value })}
                  data={[{ value: "", label: t("option.anyService") }, ...asOptions(SERVICES)]}
                />
              </>
            }
          />
        )}
      </Card>
      {option && <OptionDialog fsid={fsid} name={option} onClose={() => set({ option: "" }, { push: true })} />}
    </>
  );
}
