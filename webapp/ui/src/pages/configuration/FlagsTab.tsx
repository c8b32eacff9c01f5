import { Button } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import type { TFunction } from "i18next";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import type { FlagRow } from "@/api/types";
import { type Command, useCommands } from "@/app/commands";
import { PageLink } from "@/app/links";
import { CardButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { Moment } from "@/components/Moment";
import { applicable } from "@/components/RowMenu";
import { StateMark } from "@/components/StateMark";
import { useCanWrite } from "@/components/useCan";
import { type Format, useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import classes from "./Configuration.module.css";
import { configurationQueries } from "./data";
import { CLUSTER_FLAGS, type Flag } from "./flags";
import { useFlagSheets } from "./flagSheets";

const NO_COMMANDS: Command[] = [];

/** Flags that are set, with who, why and for how long; and all that can be set for the cluster. */
export function FlagsTab({ fsid }: { fsid: string }) {
  const { t } = useTranslation("configuration");
  const canWrite = useCanWrite("config");
  const sheets = useFlagSheets(fsid);
  const query = useQuery(configurationQueries.flags(fsid));
  useCommands(
    useMemo(
      () =>
        canWrite
          ? [{ id: "flag.part", label: t("flag.partTitle"), icon: "plus", run: () => void sheets.part() }]
          : NO_COMMANDS,
      [canWrite, sheets, t],
    ),
  );
  return (
    <div className="calamari-stack">
      <Card
        title={t("flag.setNow")}
        query={query}
        lines={3}
        actions={
          canWrite && (
            <CardButton icon="plus" run={(from) => void sheets.part({}, from)}>
              {t("flag.setPart")}
            </CardButton>
          )
        }
      >
        {(rows) => <FlagsSet fsid={fsid} rows={rows} />}
      </Card>
      <Card title={t("flag.ofCluster")} query={query} lines={10}>
        {(rows) => <ClusterFlags fsid={fsid} rows={rows} />}
      </Card>
    </div>
  );
}

function FlagsSet({ fsid, rows }: { fsid: string; rows: FlagRow[] }) {
  const { t } = useTranslation("configuration");
  const canWrite = useCanWrite("config");
  const sheets = useFlagSheets(fsid);
  const columns = useMemo<Column<FlagRow>[]>(
    () => [
      {
        key: "flag",
        title: t("flag.column.flag"),
        cell: (row) => <span className="calamari-code">{row.flag}</span>,
        sort: (row) => row.flag,
      },
      {
        key: "of",
        title: t("flag.of"),
        cell: (row) => <Of row={row} />,
        sort: (row) => `${row.scope} ${row.target ?? ""}`,
      },
      {
        key: "state",
        title: t("flag.column.state"),
        cell: (row) => <State state={row.state} />,
        sort: (row) => row.state,
      },
      {
        key: "left",
        title: t("flag.column.left"),
        cell: (row) => <Left row={row} />,
        sort: (row) => row.expires_at ?? "~",
      },
      plainColumn("reason", t("flag.column.reason"), (row) => row.reason),
      {
        key: "by",
        title: t("flag.column.by"),
        cell: (row) => row.set_by ?? <span className="calamari-quiet">{t("flag.byUnknown")}</span>,
        sort: (row) => row.set_by ?? "",
        optional: true,
      },
      {
        key: "since",
        title: t("flag.column.since"),
        cell: (row) => <Moment time={row.since} />,
        sort: (row) => row.since ?? "",
        optional: true,
      },
    ],
    [t],
  );
  const actions = (row: FlagRow) =>
    applicable([
      { key: "change", label: t("flag.change"), icon: "edit", run: (from) => sheets.change(row, from) },
      {
        key: "unset",
        label: t("flag.unset"),
        icon: "cancel",
        when: row.state !== "unsetting",
        run: (from) => sheets.unset(row, from),
      },
    ]);
  return (
    <DataTable
      main="flags"
      caption={t("flag.caption")}
      columns={columns}
      rows={rows}
      rowKey={(row) => row.id}
      actions={canWrite ? actions : undefined}
      empty={t("flag.none")}
    />
  );
}

function ClusterFlags({ fsid, rows }: { fsid: string; rows: FlagRow[] }) {
  const { t } = useTranslation("configuration");
  const canWrite = useCanWrite("config");
  const sheets = useFlagSheets(fsid);
  const known = useMemo(
    () => new Map(rows.filter(({ scope }) => scope === "cluster").map((row) => [row.flag, row])),
    [rows],
  );
  const columns = useMemo<Column<Flag>[]>(
    () => [
      { key: "flag", title: t("flag.column.flag"), cell: (flag) => <span className="calamari-code">{flag}</span> },
      { key: "state", title: t("flag.column.state"), cell: (flag) => <State state={known.get(flag)?.state} /> },
      {
        key: "meaning",
        title: t("flag.column.meaning"),
        cell: (flag) => <div className={classes.meaning}>{t(`flag.help.${flag}`)}</div>,
      },
      ...(canWrite
        ? [
            {
              key: "action",
              title: t("flag.column.action"),
              titleHidden: true,
              end: true,
              cell: (flag: Flag) => {
                const row = known.get(flag);
                return (
                  <Button
                    size="compact-xs"
                    variant="default"
                    aria-label={t(row ? "flag.unsetOne" : "flag.setOne", { flag })}
                    onClick={(event) =>
                      row
                        ? sheets.unset(row, event.currentTarget)
                        : sheets.cluster(flag, undefined, event.currentTarget)
                    }
                  >
                    {t(row ? "flag.unset" : "flag.set")}
                  </Button>
                );
              },
            },
          ]
        : []),
    ],
    [t, known, canWrite, sheets],
  );
  return (
    <DataTable
      caption={t("flag.ofCluster")}
      columns={columns}
      rows={CLUSTER_FLAGS}
      rowKey={(flag) => flag}
      empty={null}
      maxHeight="none"
    />
  );
}

function State({ state }: { state: FlagRow["state"] | undefined }) {
  const { t } = useTranslation("configuration");
  if (state === undefined) return <span className="calamari-quiet">{t("flag.notSet")}</span>;
  if (state === "set")
    return (
      <StateMark tone="warn" icon="lock">
        {t("flag.state.set")}
      </StateMark>
    );
  return (
    <StateMark tone="info" icon="running">
      {t(`flag.state.${state}`)}
    </StateMark>
  );
}

function Of({ row: { scope, target } }: { row: FlagRow }) {
  const { t } = useTranslation("configuration");
  if (scope === "cluster") return t("flag.scope.cluster");
  const name = scope === "osd" ? `osd.${target}` : target;
  return (
    <>
      {t(`flag.scope.${scope}`)}{" "}
      {scope === "osd" ? (
        <PageLink page="osds" id={target ?? ""}>
          {name}
        </PageLink>
      ) : (
        <PageLink page="crush">{name}</PageLink>
      )}
    </>
  );
}

function Left({ row }: { row: FlagRow }) {
  const { t } = useTranslation("configuration");
  const format = useFormat();
  const now = useNow();
  if (!row.expires_at) return <span className="calamari-quiet">{t("flag.never")}</span>;
  const seconds = (Date.parse(row.expires_at) - now) / 1000;
  return (
    <time dateTime={row.expires_at} title={format.full(row.expires_at)}>
      {leftText(seconds, t, format)}
    </time>
  );
}

/** Hours with their minutes: "1 h" for nearly two would be half of it. */
function leftText(seconds: number, t: TFunction<"configuration">, format: Format): string {
  if (seconds <= 0) return t("flag.over");
  if (seconds < 3600 || seconds >= 36 * 3600) return t("flag.left", { time: format.duration(seconds) });
  return t("flag.leftHours", { hours: Math.floor(seconds / 3600), minutes: Math.floor((seconds % 3600) / 60) });
}
