import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { CardButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable, numberColumn } from "@/components/DataTable";
import { StateMark } from "@/components/StateMark";
import { Ago } from "@/components/Ago";
import { ImageLink } from "./cells";
import { type Context, imageQueries, type ImageRow, type ScheduleRow } from "./data";
import { createSchedule, scheduleActions, targetText } from "./scheduleSheets";
import { covers, inUnits, isOwned } from "./words";

const LOOK = {
  new: { tone: "quiet", icon: "clock" },
  running: { tone: "info", icon: "running" },
  ok: { tone: "ok", icon: "ok" },
  failed: { tone: "err", icon: "error" },
} as const;

/** All snapshot schedules, or those that cover one image. */
export function SchedulesCard({ context, image = null }: { context: Context; image?: ImageRow | null }) {
  const { t, fsid, format, namespaces, may } = context;
  const query = useQuery(imageQueries.schedules(fsid));
  const columns = useMemo<Column<ScheduleRow>[]>(() => {
    const every = ({ interval }: ScheduleRow) => {
      const { count, unit } = inUnits(interval);
      return t(`schedule.every.${unit}`, { count });
    };
    return [
      {
        key: "target",
        title: t("schedule.target"),
        cell: (row) => (row.image ? <ImageLink id={row.image} /> : targetText(context, row)),
        sort: (row) => targetText(context, row),
      },
      { key: "interval", title: t("schedule.interval"), cell: every, sort: (row) => row.interval },
      numberColumn("keep", t("schedule.keep"), (row) => row.keep, format.number, { optional: true }),
      {
        key: "next",
        title: t("schedule.next"),
        optional: true,
        cell: (row) => row.next_run && format.full(row.next_run),
        sort: (row) => row.next_run ?? "",
      },
      {
        key: "last",
        title: t("schedule.last"),
        optional: true,
        cell: (row) => <Ago time={row.last_run} never={t("schedule.never")} />,
        sort: (row) => row.last_run ?? "",
      },
      {
        key: "state",
        title: t("column.state"),
        cell: (row) => <Outcome context={context} row={row} />,
        sort: (row) => row.state,
      },
    ];
  }, [context, t, format]);
  const mayCreate = may("create") && namespaces.length > 0 && !image?.error;
  return (
    <Card
      title={t("schedule.title")}
      query={query}
      actions={
        mayCreate && (
          <CardButton icon="plus" run={(from) => createSchedule(context, image, from)}>
            {t("schedule.create")}
          </CardButton>
        )
      }
    >
      {(rows) => (
        <DataTable
          main={image ? undefined : "images-schedules"}
          caption={t("caption.schedules")}
          columns={columns}
          rows={
            image
              ? rows.filter((row) => covers(row, image) && (row.include_owned || row.image !== null || !isOwned(image)))
              : rows
          }
          rowKey={({ id }) => id}
          rowName={(row) => targetText(context, row)}
          actions={(row) => scheduleActions(context, row)}
          empty={t(image ? "empty.ownSchedules" : "empty.schedules")}
        />
      )}
    </Card>
  );
}

function Outcome({ context: { t }, row }: { context: Context; row: ScheduleRow }) {
  return (
    <>
      {!row.enabled && (
        <div>
          <StateMark tone="warn">{t("schedule.paused")}</StateMark>
        </div>
      )}
      <StateMark {...LOOK[row.state]} wrap>
        {row.error ?? t(`schedule.state.${row.state}`, { created: row.created, deleted: row.deleted })}
      </StateMark>
      {row.warning && (
        <div>
          <StateMark tone="warn" wrap>
            {t(row.include_owned ? "schedule.ownedIncluded" : "schedule.ownedSkipped")}
          </StateMark>
        </div>
      )}
      {row.problem_count > 0 && (
        <details>
          <summary>{t("schedule.problems", { count: row.problem_count })}</summary>
          <ul className="calamari-plain calamari-break">
            {row.problems.map(({ image, message }) => (
              <li key={`${image} ${message}`}>{t("schedule.problem", { image, message })}</li>
            ))}
          </ul>
        </details>
      )}
    </>
  );
}
