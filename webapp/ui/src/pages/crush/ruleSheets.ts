import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { type Action, action, type BodyOf } from "@/api/action";
import { create, type Creation, type Update } from "@/api/resources";
import { asOptions, type Focus, openForm, openSheet, type Parsed } from "@/components/sheets";

export interface RuleStep {
  op: string;
  item_name?: string;
  num?: number;
  type?: string;
}

export interface RuleRow {
  id: number;
  name: string;
  type: string;
  osd_count: number;
  steps: readonly RuleStep[];
}

type Step = NonNullable<Update<"crush_rule">["steps"]>[number];

export function writeStep({ op, item_name: item, num, type }: RuleStep): string {
  return [op, item, num, type].filter((one) => one !== undefined && one !== "").join(" ");
}

/** Parses lines as `writeStep` writes them. The server validates them. */
export function readSteps(text: string): Step[] {
  return text
    .split("\n")
    .map((line) => line.trim().split(/\s+/))
    .filter(([op]) => op)
    .map(([word, ...rest]) => {
      // The server refuses a word that is no operation, and says which ones are.
      const op = word as Step["op"];
      if (op === "take") return { op, item_name: rest.join(" ") };
      const [num, type] = rest;
      return { op, ...(num === undefined ? {} : { num: Number(num) }), ...(type === undefined ? {} : { type }) };
    });
}

interface Choices {
  roots: string[];
  types: string[];
  classes: string[];
}

export function useRuleSheets(fsid: string) {
  const { t } = useTranslation("crush");
  return useMemo(() => {
    const path = "/api/v2/cluster/{fsid}/crush_rule/{id}";
    const edit = (rule: RuleRow, { name, steps }: Parsed): Action => {
      const renamed = name === undefined ? {} : { name: String(name) };
      const stepped = steps === undefined ? {} : { steps: readSteps(String(steps)) };
      return action("patch", path, { params: { fsid, id: rule.id }, body: { ...renamed, ...stepped } });
    };
    return {
      create: ({ roots, types, classes }: Choices, returnTo: Focus) =>
        openForm<Creation<"crush_rule">>({
          title: t("rule.createTitle"),
          button: t("rule.create"),
          fields: [
            { name: "name", label: t("column.name"), required: true },
            { name: "root", label: t("rule.root"), kind: "select", options: asOptions(roots) },
            { name: "failure_domain", label: t("rule.domain"), kind: "select", options: asOptions(types) },
            {
              name: "device_class",
              label: t("rule.deviceClass"),
              kind: "select",
              options: [{ value: "", label: t("rule.anyClass") }, ...asOptions(classes)],
            },
          ],
          initial: {
            name: "",
            root: roots[0] ?? "",
            failure_domain: types.includes("host") ? "host" : (types[0] ?? ""),
            device_class: "",
          },
          action: (body) => create(fsid, "crush_rule", body),
          headline: ({ name }) => t("rule.createHeadline", { name: String(name) }),
          returnTo,
        }),
      edit: (rule: RuleRow, returnTo: Focus) =>
        openForm({
          title: t("rule.editTitle", { name: rule.name }),
          text: t("rule.editText"),
          button: t("rule.save"),
          fields: [
            { name: "name", label: t("column.name"), required: true },
            { name: "steps", label: t("rule.steps"), help: t("rule.stepsHelp"), kind: "area", required: true },
          ],
          initial: { name: rule.name, steps: rule.steps.map(writeStep).join("\n") },
          changesOnly: true,
          action: (parsed) => edit(rule, parsed),
          headline: () => t("rule.editHeadline", { name: rule.name }),
          returnTo,
        }),
      remove: (rule: RuleRow, returnTo: Focus) =>
        openSheet({
          actions: [action("delete", path, { params: { fsid, id: rule.id } })],
          title: t("rule.removeTitle", { name: rule.name }),
          text: t("rule.removeText"),
          button: t("rule.remove"),
          headline: t("rule.removeHeadline", { name: rule.name }),
          danger: true,
          returnTo,
        }),
    };
  }, [fsid, t]);
}

type Tunables = BodyOf<"/api/v2/cluster/{fsid}/crush_tunables", "patch">;

const PROFILES = ["optimal", "default", "jewel", "hammer", "firefly", "bobtail", "argonaut", "legacy"];
const VALUES = [
  "choose_local_tries",
  "choose_local_fallback_tries",
  "choose_total_tries",
  "chooseleaf_descend_once",
  "chooseleaf_vary_r",
  "chooseleaf_stable",
  "straw_calc_version",
  "allowed_bucket_algs",
] as const;

/** Every change of the tunables moves data. */
export function useTunableSheets(fsid: string) {
  const { t } = useTranslation("crush");
  return useMemo(() => {
    const change = (body: Tunables) =>
      action("patch", "/api/v2/cluster/{fsid}/crush_tunables", { params: { fsid }, body: body });
    return {
      profile: (returnTo: Focus) =>
        openForm<Tunables>({
          title: t("tunable.profileTitle"),
          text: t("tunable.text"),
          button: t("tunable.button"),
          danger: true,
          fields: [{ name: "profile", label: t("tunable.name"), kind: "select", options: asOptions(PROFILES) }],
          initial: { profile: "optimal" },
          edits: false,
          action: ({ profile }) => change({ profile }),
          headline: () => t("tunable.headline"),
          returnTo,
        }),
      values: (now: Record<string, unknown>, returnTo: Focus) =>
        openForm<Tunables>({
          title: t("tunable.valuesTitle"),
          text: t("tunable.text"),
          button: t("tunable.button"),
          danger: true,
          fields: VALUES.map((name) => ({ name, label: name, kind: "integer" as const, min: 0, required: true })),
          initial: Object.fromEntries(VALUES.map((name) => [name, String(now[name] ?? 0)])),
          changesOnly: true,
          action: change,
          headline: () => t("tunable.headline"),
          returnTo,
        }),
    };
  }, [fsid, t]);
}
