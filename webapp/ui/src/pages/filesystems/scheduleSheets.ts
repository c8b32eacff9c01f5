import { create, type Creation, remove, type Update, update } from "@/api/resources";
import { editAction, offered, removeAction, type RowAction } from "@/components/RowMenu";
import { asOptions, type Focus, type FormField, openForm, openSheet } from "@/components/sheets";
import { readStart, writeStart } from "@/format/startTime";
import type { Context, ScheduleRow } from "./data";

export const PERIODS = ["last", "hourly", "daily", "weekly", "monthly", "yearly"] as const;
const UNITS = ["hours", "days", "weeks", "months", "years"] as const;

/** What a new schedule begins with; the user can change it. */
export interface Target {
  filesystem?: string;
  path?: string;
  subvolume?: string;
}

type Timing = Omit<Update<"fs_schedule">, "allow_deletion">;

function timingFields({ t }: Context): FormField<Timing>[] {
  return [
    { name: "every", label: t("schedule.everyLabel"), kind: "integer", required: true },
    {
      name: "unit",
      label: t("schedule.unitLabel"),
      kind: "select",
      options: UNITS.map((value) => ({ value, label: t(`schedule.unit.${value}`) })),
    },
    ...PERIODS.map<FormField<Timing>>((period) => ({
      name: `keep_${period}`,
      label: t(`schedule.keep.${period}`),
      kind: "integer",
      min: 0,
      whenEmpty: 0,
      advanced: period === "hourly" || period === "yearly",
    })),
    { name: "start", label: t("schedule.start"), help: t("schedule.startHelp"), advanced: true },
  ];
}

function bodyOf<V extends { start?: string | null }>(parsed: V): V {
  return { ...parsed, start: parsed.start && readStart(parsed.start) };
}

export function createSchedule(context: Context, filesystems: string[], target: Target, returnTo: Focus): void {
  const { t, fsid } = context;
  const kinds = (["path", "subvolume"] as const).map((value) => ({ value, label: t(`schedule.of.${value}`) }));
  openForm<Creation<"fs_schedule"> & { of: string }>({
    title: t("schedule.create"),
    text: t("schedule.text"),
    button: t("button.create"),
    fields: [
      { name: "of", label: t("schedule.target"), kind: "select", options: kinds },
      {
        name: "filesystem",
        label: t("column.filesystem"),
        kind: "select",
        options: asOptions(filesystems),
        when: ({ of }) => of === "path",
      },
      { name: "path", exact: true, label: t("schedule.path"), required: true, when: ({ of }) => of === "path" },
      {
        name: "subvolume",
        exact: true,
        label: t("column.subvolume"),
        help: t("schedule.subvolumeHelp"),
        required: true,
        when: ({ of }) => of === "subvolume",
      },
      ...timingFields(context),
    ],
    initial: {
      of: target.subvolume ? "subvolume" : "path",
      filesystem: target.filesystem ?? filesystems[0] ?? "",
      path: target.path ?? "/",
      subvolume: target.subvolume ?? "",
      every: "1",
      unit: "days",
      keep_daily: "7",
    },
    action: ({ of: _of, ...parsed }) => create(fsid, "fs_schedule", bodyOf(parsed)),
    headline: () => t("schedule.createHeadline"),
    returnTo,
  });
}

export function scheduleActions(context: Context, schedule: ScheduleRow): RowAction[] {
  const { t, fsid } = context;
  const verb = schedule.active === false ? "resume" : "pause";
  const facts = [{ label: t("schedule.target"), value: schedule.id }];
  const toggle = (returnTo: Focus) =>
    openSheet({
      title: t(`schedule.${verb}.title`),
      text: t(`schedule.${verb}.text`),
      facts,
      button: t(`schedule.${verb}.label`),
      actions: [update(fsid, "fs_schedule", schedule.id, { active: verb === "resume" })],
      returnTo,
    });
  const removeIt = (returnTo: Focus) =>
    openSheet({
      title: t("schedule.removeTitle"),
      text: t("schedule.removeText"),
      facts,
      button: t("button.delete"),
      danger: true,
      actions: [remove(fsid, "fs_schedule", schedule.id)],
      returnTo,
    });
  return offered(context, [
    editAction(t("button.edit"), (from) => edit(context, schedule, from), { needs: "update" }),
    { key: verb, label: t(`schedule.${verb}.label`), needs: "update", run: toggle },
    removeAction(t("button.delete"), removeIt, { needs: "delete" }),
  ]);
}

function edit(context: Context, schedule: ScheduleRow, returnTo: Focus): void {
  const { t, fsid } = context;
  const [first] = schedule.intervals;
  const kept = PERIODS.map((period) => [`keep_${period}`, schedule[`keep_${period}`]] as const);
  openForm<Update<"fs_schedule">>({
    title: t("schedule.editTitle"),
    text: schedule.id,
    button: t("button.save"),
    fields: timingFields(context),
    initial: {
      every: String(first?.every ?? 1),
      unit: first?.unit ?? "days",
      start: first?.start ? writeStart(new Date(first.start)) : "",
      ...Object.fromEntries(kept.map(([name, count]) => [name, String(count || "")])),
    },
    changesOnly: true,
    action: (parsed) => update(fsid, "fs_schedule", schedule.id, bodyOf(parsed)),
    headline: () => t("schedule.editHeadline"),
    returnTo,
  });
}
