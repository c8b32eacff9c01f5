import { action, type BodyOf } from "@/api/action";
import { clusterLabel } from "@/api/clusters";
import { keys } from "@/api/keys";
import { applicable, editAction, removeAction, type RowAction } from "@/components/RowMenu";
import { type Focus, type FormField, openForm, openSheet } from "@/components/sheets";
import { writeBytes } from "@/format/bytes";
import { clustersOf, type Context, type Plan } from "./data";

const PLAN = "/api/v2/recovery_plan/{id}";
const MINUTE = 60;
const HOUR = 3600;
const refresh = [keys.recovery(), keys.fleet()];

/** As they are typed. The lists have one entry on each line, because a path may contain spaces and commas. */
interface Settings {
  namespaces?: string;
  excluded?: string;
  directories?: string;
  zones?: string[];
  /** Minutes. */
  target_age?: number;
  /** Hours; 0 for none. */
  drill_every?: number;
  drill_budget?: number;
  mirrors_new_images?: boolean;
}

type NewPlan = Settings & { name: string; primary: string; secondary: string };

export function planActions(context: Context, plan: Plan): RowAction[] {
  const { t, may } = context;
  const fsids = clustersOf(plan);
  return applicable([
    editAction(t("edit.label"), (from) => editPlan(context, plan, from), { when: may("update", fsids) }),
    removeAction(t("remove.label"), (from) => removePlan(context, plan, from), { when: may("delete", fsids) }),
  ]);
}

function settingFields({ t }: Context): FormField<Settings>[] {
  const lines = { kind: "area", whenEmpty: "" } as const;
  const advanced = true;
  return [
    { name: "target_age", label: t("field.targetAge"), help: t("field.targetAgeHelp"), kind: "number", required: true },
    {
      name: "drill_every",
      label: t("field.drillEvery"),
      help: t("field.drillEveryHelp"),
      kind: "number",
      whenEmpty: 0,
    },
    { name: "namespaces", label: t("field.namespaces"), help: t("field.namespacesHelp"), ...lines },
    { name: "excluded", label: t("field.excluded"), help: t("field.excludedHelp"), ...lines, advanced },
    { name: "directories", label: t("check.directories"), help: t("field.directoriesHelp"), ...lines, advanced },
    { name: "zones", label: t("check.zones"), help: t("field.zonesHelp"), kind: "words", advanced },
    { name: "drill_budget", label: t("field.budget"), help: t("field.budgetHelp"), kind: "bytes", advanced },
  ];
}

function linesOf(text: string | undefined): string[] | undefined {
  return text?.split("\n").filter((line) => line.trim());
}

function secondsOf(count: number | undefined, unit: number): number | undefined {
  return count === undefined ? undefined : Math.round(count * unit);
}

function bodyOf(settings: Settings): BodyOf<typeof PLAN, "patch"> {
  return {
    ...settings,
    namespaces: linesOf(settings.namespaces),
    excluded: linesOf(settings.excluded),
    directories: linesOf(settings.directories),
    target_age: secondsOf(settings.target_age, MINUTE),
    drill_every: settings.drill_every === 0 ? null : secondsOf(settings.drill_every, HOUR),
  };
}

export function createPlan(context: Context, returnTo: Focus): void {
  const { t, clusters, go } = context;
  const options = clusters.map((cluster) => ({ value: cluster.id, label: clusterLabel(cluster, clusters) }));
  openForm<NewPlan>({
    title: t("create.title"),
    text: t("create.text"),
    button: t("create.button"),
    fields: [
      { name: "primary", label: t("field.primary"), help: t("field.primaryHelp"), kind: "select", options },
      { name: "secondary", label: t("field.secondary"), help: t("field.secondaryHelp"), kind: "select", options },
      { name: "name", label: t("field.name"), help: t("field.nameHelp"), required: true },
      ...settingFields(context),
    ],
    initial: { primary: clusters[0]?.id ?? "", secondary: clusters[1]?.id ?? "", target_age: "15" },
    action: ({ name, primary, secondary, ...settings }) =>
      action("post", "/api/v2/recovery_plan", { body: { name, primary, secondary, ...bodyOf(settings) }, refresh }),
    headline: ({ name }) => t("create.headline", { plan: name }),
    onSent: ([outcome]) => go((outcome?.data as Plan | undefined)?.id),
    returnTo,
  });
}

function editPlan(context: Context, plan: Plan, returnTo: Focus): void {
  const { t } = context;
  openForm<Settings>({
    title: t("edit.title", { plan: plan.id }),
    button: t("edit.button"),
    fields: [...settingFields(context), { name: "mirrors_new_images", label: t("field.newImages"), kind: "switch" }],
    initial: {
      namespaces: plan.namespaces.join("\n"),
      excluded: plan.excluded.join("\n"),
      directories: plan.directories.join("\n"),
      zones: plan.zones.join(" "),
      target_age: String(plan.target_age / MINUTE),
      drill_every: plan.drill_every ? String(plan.drill_every / HOUR) : "",
      drill_budget: writeBytes(plan.drill_budget),
      mirrors_new_images: plan.mirrors_new_images,
    },
    changesOnly: true,
    action: (settings) => action("patch", PLAN, { params: { id: plan.id }, body: bodyOf(settings), refresh }),
    headline: () => t("edit.headline", { plan: plan.id }),
    returnTo,
  });
}

function removePlan({ t, go }: Context, { id }: Plan, returnTo: Focus): void {
  openSheet({
    actions: [action("delete", PLAN, { params: { id }, refresh })],
    title: t("remove.title", { plan: id }),
    text: t("remove.text"),
    button: t("remove.button"),
    danger: true,
    typed: id,
    always: true,
    onSent: () => go(),
    returnTo,
  });
}
