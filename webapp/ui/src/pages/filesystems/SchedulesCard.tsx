import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { CardButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { DirectoryLink, ObjectLink } from "@/components/ObjectLink";
import { StateMark } from "@/components/StateMark";
import { Ago } from "@/components/Ago";
import { Unknown } from "./cells";
import { fsQueries, type ScheduleRow, useFsContext } from "./data";
import { createSchedule, PERIODS, scheduleActions } from "./scheduleSheets";

const targetOf = (row: ScheduleRow) => row.subvolume ?? `${row.filesystem}:${row.path}`;

/** All snapshot schedules, or those of one file system or subvolume (its id). */
export function SchedulesCard({ filesystem, subvolume }: { filesystem?: string; subvolume?: string }) {
  const context = useFsContext();
  const { t, fsid, may } = context;
  const query = useQuery(fsQueries.schedules(fsid));
  const names = useQuery(fsQueries.filesystems(fsid)).data?.data.map(({ id }) => id) ?? [];
  const columns = useMemo<Column<ScheduleRow>[]>(() => {
    const every = (row: ScheduleRow) =>
      row.intervals
        .map(({ every: count, unit, active }) => {
          const interval = t(`schedule.every.${unit}`, { count });
          return row.active && active === false ? t("schedule.pausedInterval", { interval }) : interval;
        })
        .join(", ");
    const kept = (row: ScheduleRow) =>
      (["minutely", ...PERIODS] as const)
        .filter((period) => row[`keep_${period}`] > 0)
        .map((period) => t(`schedule.kept.${period}`, { number: row[`keep_${period}`] }))
        .join(", ") || t("schedule.kept.all");
    const state = ({ active, problem, state: word }: ScheduleRow) => {
      if (problem) {
        return (
          <>
            {word === "stopped" ? (
              <StateMark tone="err">{t("schedule.stopped")}</StateMark>
            ) : (
              <StateMark tone="warn">{t("schedule.willStop")}</StateMark>
            )}
            <Text size="xs" maw={360} className="calamari-quiet" style={{ whiteSpace: "normal" }}>
              {problem.message}
            </Text>
          </>
        );
      }
      if (active === null) return <Unknown />;
      return active ? (
        <StateMark tone="ok">{t("schedule.active")}</StateMark>
      ) : (
        <StateMark tone="warn">{t("schedule.paused")}</StateMark>
      );
    };
    return [
      {
        key: "target",
        title: t("schedule.target"),
        cell: (row) =>
          row.subvolume ? (
            <ObjectLink kind="subvolume" id={row.subvolume} />
          ) : (
            <DirectoryLink filesystem={row.filesystem} path={row.path} />
          ),
        sort: targetOf,
      },
      plainColumn("every", t("schedule.interval"), every),
      plainColumn("kept", t("schedule.keeps"), kept, { optional: true }),
      {
        key: "last",
        title: t("schedule.last"),
        optional: true,
        cell: (row) => row.active !== null && <Ago time={row.last_run} never={t("schedule.never")} />,
        sort: (row) => row.last_run ?? "",
      },
      { key: "state", title: t("column.state"), cell: state, sort: (row) => row.state },
    ];
  }, [t]);
  const shown = (row: ScheduleRow) =>
    (!filesystem || row.filesystem === filesystem) && (!subvolume || row.subvolume === subvolume);
  const button = (
    <CardButton icon="plus" run={(from) => createSchedule(context, names, { filesystem, subvolume }, from)}>
      {t("schedule.create")}
    </CardButton>
  );
  return (
    <Card
      title={t("schedule.title")}
      summary={<ObjectLink kind="subvolume" id={subvolume} />}
      query={query}
      actions={may("create") && names.length > 0 && button}
    >
      {(rows) => (
        <DataTable
          main={subvolume ? undefined : "filesystems-schedules"}
          caption={t("schedule.title")}
          columns={columns}
          rows={rows.filter(shown)}
          rowKey={({ id }) => id}
          rowName={targetOf}
          actions={(row) => scheduleActions(context, row)}
          empty={t("empty.schedules")}
        />
      )}
    </Card>
  );
}
