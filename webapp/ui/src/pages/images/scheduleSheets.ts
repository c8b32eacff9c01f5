import { create, remove, update } from "@/api/resources";
import { editAction, offered, removeAction, type RowAction } from "@/components/RowMenu";
import { type Focus, type FormField, type FormValues, openForm, openSheet } from "@/components/sheets";
import { readStart, writeStart } from "@/format/startTime";
import type { Context, ImageRow, ScheduleRow } from "./data";
import { inUnits, isOwned, type Unit, UNITS } from "./words";

type Values = { pool: string; interval: number; unit: Unit; keep: number; start?: string; include_owned?: boolean };

/** Which images a schedule is for, in words. */
export function targetText(
  { t }: Context,
  { image, pool, namespace }: Pick<ScheduleRow, "image" | "pool" | "namespace">,
): string {
  if (image !== null) return image;
  if (namespace === null) return t("schedule.ofPool", { pool });
  return namespace
    ? t("schedule.ofNamespace", { namespace: `${pool}/${namespace}` })
    : t("schedule.ofDefault", { pool });
}

function timingFields({ t }: Context, present: Unit): FormField<Values>[] {
  const units = (Object.keys(UNITS) as Unit[]).filter((unit) => unit !== "seconds" || unit === present).toReversed();
  return [
    { name: "interval", label: t("schedule.interval"), kind: "integer", required: true },
    {
      name: "unit",
      label: t("schedule.unitLabel"),
      kind: "select",
      options: units.map((value) => ({ value, label: t(`schedule.unit.${value}`) })),
    },
    { name: "keep", label: t("schedule.keep"), help: t("schedule.keepHelp"), kind: "integer", required: true },
    { name: "start", label: t("schedule.start"), help: t("schedule.startHelp") },
  ];
}

function ownedField({ t }: Context, shown = true): FormField<Values> {
  return {
    name: "include_owned",
    label: t("schedule.includeOwned"),
    help: t("schedule.includeOwnedHelp"),
    kind: "switch",
    when: () => shown,
  };
}

function timing({ keep, start, include_owned }: Partial<Values>, { interval, unit }: FormValues) {
  return {
    interval: Number(interval) * UNITS[unit as Unit],
    keep,
    include_owned,
    start: start === undefined ? undefined : readStart(String(start)),
  };
}

/** Without an image, the user chooses a pool or a namespace. */
export function createSchedule(context: Context, image: ImageRow | null, returnTo: Focus): void {
  const { fsid, t, namespaces } = context;
  const targets = namespaces.flatMap(({ pool, name }) => [
    ...(name ? [] : [{ pool, namespace: null }]),
    { pool, namespace: name },
  ]);
  const options = targets.map((target, at) => ({
    value: String(at),
    label: targetText(context, { ...target, image: null }),
  }));
  const targetOf = (at: unknown) => {
    const { pool, namespace } = targets[Number(at)] ?? {};
    return image ? { image: image.id } : { pool, namespace: namespace ?? undefined };
  };
  openForm<Values>({
    title: image ? t("schedule.imageTitle", { image: image.id }) : t("schedule.create"),
    text: t(image ? "schedule.text" : "schedule.manyText"),
    button: t("button.create"),
    fields: [
      ...timingFields(context, "days"),
      { name: "pool", label: t("schedule.target"), kind: "select", options, when: () => !image },
      ownedField(context, !image || isOwned(image)),
    ],
    initial: { pool: "0", interval: "1", unit: "days", keep: "7", include_owned: false },
    action: (parsed, values) =>
      create(fsid, "rbd_schedule", { ...targetOf(parsed.pool), ...timing(parsed, values), keep: parsed.keep }),
    headline: () => t("schedule.createHeadline"),
    returnTo,
  });
}

export function scheduleActions(context: Context, schedule: ScheduleRow): RowAction[] {
  const { fsid, t } = context;
  const target = targetText(context, schedule);
  const verb = schedule.enabled ? "pause" : "resume";
  const toggle = (returnTo: Focus) =>
    openSheet({
      title: t(`schedule.${verb}.title`),
      text: t(`schedule.${verb}.text`),
      facts: [{ label: t("schedule.target"), value: target }],
      button: t(`schedule.${verb}.label`),
      actions: [update(fsid, "rbd_schedule", schedule.id, { enabled: !schedule.enabled })],
      headline: t("schedule.editHeadline"),
      returnTo,
    });
  const removeSchedule = (returnTo: Focus) =>
    openSheet({
      title: t("schedule.removeTitle"),
      text: t("schedule.removeText"),
      facts: [{ label: t("schedule.target"), value: target }],
      button: t("button.delete"),
      danger: true,
      actions: [remove(fsid, "rbd_schedule", schedule.id)],
      headline: t("schedule.removeHeadline"),
      returnTo,
    });
  return offered(context, [
    editAction(t("button.edit"), (from) => edit(context, schedule, from), { needs: "update" }),
    { key: verb, label: t(`schedule.${verb}.label`), needs: "update", run: toggle },
    removeAction(t("button.delete"), removeSchedule, { needs: "delete" }),
  ]);
}

function edit(context: Context, schedule: ScheduleRow, returnTo: Focus): void {
  const { fsid, t } = context;
  const { count, unit } = inUnits(schedule.interval);
  openForm<Partial<Values>>({
    title: t("schedule.editTitle"),
    text: targetText(context, schedule),
    button: t("button.save"),
    fields: [...timingFields(context, unit), ownedField(context, !schedule.image || schedule.warning !== null)],
    initial: {
      interval: String(count),
      unit,
      keep: String(schedule.keep),
      include_owned: schedule.include_owned,
      start: schedule.start ? writeStart(new Date(schedule.start)) : "",
    },
    changesOnly: true,
    action: (parsed, values) => update(fsid, "rbd_schedule", schedule.id, timing(parsed, values)),
    headline: () => t("schedule.editHeadline"),
    returnTo,
  });
}
