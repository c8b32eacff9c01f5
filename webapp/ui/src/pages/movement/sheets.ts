import type { TFunction } from "i18next";
import { type Action, action } from "@/api/action";
import { create, type Creation, update } from "@/api/resources";
import type { RowAction } from "@/components/RowMenu";
import { type Check, type Focus, type FormField, openForm, openSheet } from "@/components/sheets";
import type { Format } from "@/format/useFormat";
import { type Goal, type Movement, planOf } from "./data";
import { findingsOf } from "./findings";

type T = TFunction<"movement">;
type Body = Creation<"movement">;

interface Pace {
  pace: string;
  backfills_per_osd?: number;
  spare_clients?: boolean;
  /** Separated by semicolons. */
  windows?: string;
  time_zone: string;
  max_latency_ms?: number;
}

function paceFields(t: T): FormField<Pace>[] {
  return [
    {
      name: "pace",
      label: t("pace.mode"),
      help: t("pace.modeHelp"),
      kind: "select",
      required: true,
      options: (["automatic", "fixed"] as const).map((value) => ({ value, label: t(`pace.${value}`) })),
    },
    {
      name: "backfills_per_osd",
      label: t("pace.perOsd"),
      help: t("pace.perOsdHelp"),
      kind: "integer",
      required: true,
      when: ({ pace }) => pace === "fixed",
    },
    {
      name: "spare_clients",
      label: t("pace.spare"),
      help: t("pace.spareHelp"),
      kind: "switch",
      when: ({ pace }) => pace === "automatic",
    },
    { name: "windows", label: t("pace.windows"), help: t("pace.windowsHelp"), advanced: true },
    { name: "time_zone", label: t("pace.zone"), required: true, advanced: true },
    { name: "max_latency_ms", label: t("pace.latency"), help: t("pace.latencyHelp"), kind: "number", advanced: true },
  ];
}

function paceOf({ pace, backfills_per_osd, spare_clients, windows = "", time_zone, max_latency_ms }: Pace) {
  const listed = windows.split(";").filter((text) => text.trim());
  return {
    pace: pace as Movement["pace"],
    backfills_per_osd,
    spare_clients: spare_clients ?? false,
    time_zone,
    windows: listed,
    max_latency_ms: max_latency_ms ?? null,
  };
}

/** What is calculated, and what only the movement takes. */
type Parts = [Omit<Goal, "new_disks">, Partial<Body>?];

/** What the forms that start a movement share. They show the plan of their values while these are typed. */
function starting<V extends Pace>(
  fsid: string,
  t: T,
  format: Format,
  name: "balance" | "change" | "takeOver",
  partsOf: (values: V) => Parts,
) {
  const goals = new WeakMap<Action, Goal>();
  return {
    title: t(`${name}.form`),
    text: t(`${name}.text`),
    button: t("start"),
    initial: {
      pace: "automatic",
      backfills_per_osd: "2",
      time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone,
      spare_clients: false,
      continuous: false,
      mark_out: false,
    },
    action: (values: V) => {
      const [goal, more] = partsOf(values);
      const made = create(fsid, "movement", { ...goal, ...more, ...paceOf(values) });
      const isEmpty = goal.kind === "change" && !(goal.add?.length || goal.drain?.length || goal.rules?.length);
      // Nothing can be calculated for OSDs that are yet to come
      if (!isEmpty && !more?.new_osds) goals.set(made, goal);
      return made;
    },
    dryRun: async ([first]: readonly Action[], signal: AbortSignal): Promise<Check[]> => {
      const goal = first && goals.get(first);
      if (!goal) return [];
      const { data: plan } = await planOf(fsid, goal, signal);
      const { risks = [] } = plan;
      // The refusal of a plan with risks only repeats them.
      const [head, ...rest] = findingsOf(risks.length > 0 ? { ...plan, refusal: null } : plan, t, format);
      return [{ ...head!, risks }, ...rest];
    },
    headline: () => t(`${name}.form`),
    desiredState: true,
  };
}

export function openBalance(fsid: string, limit: number | null, t: T, format: Format, returnTo: Focus): void {
  type Values = Pace & { continuous: boolean };
  openForm<Values>({
    ...starting<Values>(fsid, t, format, "balance", ({ continuous }) => [
      { kind: "balance", max_bytes: limit },
      { continuous },
    ]),
    fields: [
      { name: "continuous", label: t("balance.continuous"), help: t("balance.continuousHelp"), kind: "switch" },
      ...paceFields(t),
    ],
    returnTo,
  });
}

interface Change extends Pace {
  add: string[];
  drain: string[];
  mark_out?: boolean;
  new_osds?: number;
  pool?: string;
  rule?: string;
}

export function openChange(fsid: string, t: T, format: Format, returnTo: Focus): void {
  openForm<Change>({
    ...starting<Change>(fsid, t, format, "change", ({ add, drain, mark_out, pool, rule, new_osds }) => [
      { kind: "change", add, drain, mark_out, rules: pool && rule ? [{ pool, rule }] : [] },
      { new_osds },
    ]),
    fields: [
      { name: "add", label: t("change.add"), help: t("change.addHelp"), kind: "words" },
      { name: "new_osds", label: t("change.newOsds"), help: t("change.newOsdsHelp"), kind: "integer" },
      { name: "drain", label: t("change.drain"), help: t("change.drainHelp"), kind: "words" },
      { name: "mark_out", label: t("change.markOut"), kind: "switch", when: ({ drain }) => Boolean(drain) },
      { name: "pool", exact: true, label: t("change.pool"), advanced: true },
      { name: "rule", label: t("change.rule"), required: true, advanced: true, when: ({ pool }) => Boolean(pool) },
      ...paceFields(t),
    ],
    returnTo,
  });
}

export function openTakeOver(fsid: string, t: T, format: Format, returnTo: Focus): void {
  openForm<Pace>({
    ...starting<Pace>(fsid, t, format, "takeOver", () => [{ kind: "take_over" }]),
    fields: paceFields(t),
    returnTo,
  });
}

export function actionsOf(fsid: string, row: Movement, t: T): RowAction[] {
  const verb = (name: "pause" | "resume" | "cancel"): RowAction => ({
    key: name,
    label: t(`${name}.button`),
    run: (returnTo) =>
      openSheet({
        actions: [action("post", `/api/v2/cluster/{fsid}/movement/{id}/${name}`, { params: { fsid, id: row.id } })],
        title: t(`${name}.title`),
        text: t(name === "cancel" && row.turns_balancer_on ? "cancel.withBalancer" : `${name}.text`),
        button: t(`${name}.button`),
        keep: name === "cancel" ? t("cancel.keep") : undefined,
        returnTo,
      }),
  });
  const changePace = (returnTo: Focus) =>
    openForm<Pace>({
      title: t("pace.title"),
      button: t("pace.save"),
      fields: paceFields(t),
      initial: {
        pace: row.pace ?? "fixed",
        backfills_per_osd: String(row.backfills_per_osd),
        spare_clients: row.spare_clients ?? false,
        windows: row.windows.join("; "),
        time_zone: row.time_zone,
        max_latency_ms: String(row.max_latency_ms ?? ""),
      },
      action: (values) => update(fsid, "movement", row.id, paceOf(values)),
      headline: () => t("pace.title"),
      returnTo,
    });
  return [
    ...(row.paused || row.risks?.length ? [verb("resume")] : []),
    ...(row.paused ? [] : [verb("pause")]),
    { key: "pace", label: t("pace.title"), run: changePace },
    verb("cancel"),
  ];
}
