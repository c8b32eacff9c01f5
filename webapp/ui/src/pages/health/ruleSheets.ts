import type { TFunction } from "i18next";
import { action, type BodyOf } from "@/api/action";
import { clusterLabel } from "@/api/clusters";
import type { ClusterRow } from "@/api/types";
import { editAction, removeAction, type RowAction } from "@/components/RowMenu";
import { type Focus, type FormField, openForm, openSheet } from "@/components/sheets";
import type { Catalogue } from "@/graphs/queries";
import { readTyped, typedIn, writeTyped } from "@/graphs/units";
import { measureName, QUOTA_SCOPES, refresh, type RuleRow } from "@/health/alerts";
import { muteAction } from "./muteSheets";

type T = TFunction<"health">;
type Body = BodyOf<"/api/v2/alert_rule", "post">;
type Values = Omit<Body, "scope">;
type Measure = { scope: string; name: string; unit: string; title?: string };

const SCOPES = [
  "osd",
  "pool",
  "host",
  "cluster",
  ...QUOTA_SCOPES,
  "rbd_image",
  "recovery_plan",
  "wait",
  "finding",
] as const;
const SAMPLED: Measure[] = [
  ...["pool", ...QUOTA_SCOPES].flatMap((scope) => [
    { scope, name: "quota_fill", unit: "ratio" },
    { scope, name: "days_until_full", unit: "days" },
  ]),
  { scope: "bucket", name: "objects_per_shard", unit: "objects" },
  { scope: "rbd_image", name: "mirror_overdue", unit: "minutes" },
  { scope: "cluster", name: "days_until_unsafe", unit: "days" },
  { scope: "cluster", name: "reservation_overdue", unit: "minutes" },
  { scope: "cluster", name: "unsafe_grants", unit: "hosts" },
  { scope: "cluster", name: "diverged_images", unit: "images" },
  { scope: "cluster", name: "uncopied_images", unit: "images" },
  { scope: "recovery_plan", name: "readiness", unit: "level" },
  { scope: "cluster", name: "without_contact", unit: "minutes" },
  { scope: "finding", name: "severity", unit: "level" },
  { scope: "wait", name: "stalled", unit: "minutes" },
];
const SEVERITIES = ["CRITICAL", "ERROR", "WARNING", "INFO"] as const;
/** In the place of no cluster: a field has no null. */
const ALL = "all";

/** The clusters that a rule can be for. `only` is set for a user who is limited to some: the default. */
export interface Choices {
  rows: ClusterRow[];
  only?: string;
}

export function createRule(ofMetrics: Catalogue["measures"], clusters: Choices, t: T, returnTo: Focus): void {
  const measures: Measure[] = [...ofMetrics, ...SAMPLED];
  const key = ({ scope, name }: Measure) => `${scope} ${name}`;
  const chosen = (value: unknown) => measures.find((measure) => key(measure) === value)!;
  const units = new Map(measures.map(({ unit }) => [typedIn(unit).name, unit]));
  openForm<Values>({
    title: t("alerts.createTitle"),
    button: t("alerts.createButton"),
    fields: fields(clusters, t, [
      {
        name: "measure",
        label: t("alerts.measure"),
        kind: "select",
        options: SCOPES.flatMap((scope) =>
          measures
            .filter((measure) => measure.scope === scope)
            .map((measure) => ({
              value: key(measure),
              label: t("alerts.measureOf", {
                scope: t(`alerts.scopes.${scope}`),
                what: measureName({ scope, measure: measure.name }, t, measure.title),
              }),
            })),
        ),
      },
      condition(t),
      // One for each way to type it, of which that of the measure is shown.
      ...[...units].map(([name, unit]) => ({
        ...threshold(unit, t),
        when: ({ measure }: Record<string, unknown>) => typedIn(chosen(measure).unit).name === name,
      })),
    ]),
    initial: {
      name: "",
      measure: "osd fill",
      condition: "above",
      threshold: "",
      lasting: "5",
      severity: "WARNING",
      fsid: clusters.only ?? ALL,
    },
    action: ({ measure, ...others }) => {
      const { scope, name, unit } = chosen(measure);
      const body = {
        ...bodyOf(others, unit),
        threshold: readTyped(others.threshold, unit),
        scope: SCOPES.find((one) => one === scope)!,
        measure: name,
      };
      return action("post", "/api/v2/alert_rule", { body: body, refresh });
    },
    headline: ({ name }) => t("alerts.createHeadline", { name: String(name) }),
    returnTo,
  });
}

function fields({ rows, only }: Choices, t: T, when: FormField<Values>[]): FormField<Values>[] {
  return [
    { name: "name", label: t("alerts.name"), required: true },
    ...when,
    { name: "lasting", label: t("alerts.lasting"), kind: "integer", min: 0, required: true },
    {
      name: "severity",
      label: t("alerts.severity"),
      kind: "select",
      options: SEVERITIES.map((value) => ({ value, label: t(`alerts.severities.${value}`) })),
    },
    {
      name: "fsid",
      label: t("alerts.clusters"),
      kind: "select",
      options: [
        ...(only ? [] : [{ value: ALL, label: t("alerts.allClusters") }]),
        ...rows.map((one) => ({ value: one.id, label: clusterLabel(one, rows) })),
      ],
      advanced: true,
    },
  ];
}

function condition(t: T): FormField<Values> {
  return {
    name: "condition",
    label: t("alerts.conditionField"),
    kind: "select",
    options: (["above", "below"] as const).map((value) => ({ value, label: t(`alerts.conditions.${value}`) })),
  };
}

function threshold(unit: string, t: T): FormField<Values> {
  const { name } = typedIn(unit);
  return {
    name: "threshold",
    label: t(`alerts.threshold.${name}`),
    kind: unit.startsWith("bytes") ? "bytes" : "number",
    placeholder: unit.startsWith("bytes") ? "500 GiB" : undefined,
    required: true,
  };
}

/** What the fields mean to the API. */
function bodyOf<V extends Partial<Values>>({ threshold: limit, lasting, fsid, ...others }: V, unit: string) {
  return {
    ...others,
    threshold: limit === undefined ? undefined : readTyped(limit, unit),
    lasting: lasting && lasting * 60,
    fsid: fsid === ALL ? null : fsid,
  };
}

export function ruleActions(row: RuleRow, clusters: Choices, t: T): RowAction[] {
  if (clusters.only && row.fsid === null) return [];
  const { id, name, enabled, unit } = row;
  const change = (body: Partial<Body>) =>
    action("patch", "/api/v2/alert_rule/{id}", { params: { id }, body: body, refresh });
  const verb = enabled ? "switchOff" : "switchOn";
  return [
    editAction(t("alerts.edit"), (returnTo) =>
      openForm<Partial<Values>>({
        title: t("alerts.editTitle", { name }),
        button: t("alerts.save"),
        fields: fields(clusters, t, [condition(t), threshold(unit, t)]),
        initial: {
          name,
          condition: row.condition,
          threshold: writeTyped(row.threshold, unit),
          lasting: String(Math.round(row.lasting / 60)),
          severity: row.severity,
          fsid: row.fsid ?? ALL,
        },
        changesOnly: true,
        action: (parsed) => change(bodyOf(parsed, unit)),
        headline: () => t("alerts.editHeadline", { name }),
        returnTo,
      }),
    ),
    muteAction(String(id), name, row.mute, t),
    {
      key: verb,
      label: t(`alerts.${verb}`),
      icon: "lock",
      run: (returnTo) =>
        openSheet({
          actions: [change({ enabled: !enabled })],
          title: t(`alerts.${verb}Title`, { name }),
          text: t(`alerts.${verb}Text`),
          button: t(`alerts.${verb}Button`),
          returnTo,
        }),
    },
    removeAction(t("alerts.remove"), (returnTo) =>
      openSheet({
        actions: [action("delete", "/api/v2/alert_rule/{id}", { params: { id }, refresh })],
        title: t("alerts.removeTitle", { name }),
        text: t("alerts.removeText"),
        button: t("alerts.removeButton"),
        danger: true,
        returnTo,
      }),
    ),
  ];
}
