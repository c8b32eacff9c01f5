import { type QueryClient, useQueryClient } from "@tanstack/react-query";
import type { TFunction } from "i18next";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { applicable, removeAction, type RowAction } from "@/components/RowMenu";
import { asOptions, type Check, type Focus, type FormField, openForm, openSheet } from "@/components/sheets";
import { removeOption, setOption } from "@/api/configuration";
import { configurationQueries, type OptionRow, whoOf } from "./data";

type T = TFunction<"configuration">;

/** Sections, and what narrows them; a form of any daemon may be typed. */
const SECTIONS = ["global", "mon", "mgr", "osd", "mds", "client"] as const;

export function useOptionSheets(fsid: string) {
  const { t } = useTranslation("configuration");
  const client = useQueryClient();
  return useMemo(() => {
    const set = async (row: OptionRow, who: string, returnTo: Focus = null) => {
      const { name } = row;
      const [places, classes] = await Promise.all([placesOf(client, fsid, name), classesOf(client, fsid)]);
      const there = places?.find((one) => whoOf(one) === who);
      openForm({
        title: t("option.setTitle", { name }),
        text: row.description || undefined,
        button: t("option.setButton"),
        fields: [
          {
            name: "who",
            label: t("option.who"),
            help: t("option.whoHelp"),
            required: true,
            suggestions: [...SECTIONS, ...classes.map((one) => `osd/class:${one}`)],
          },
          valueField(row, t),
        ],
        initial: { who: who || sectionFor(row), value: shownValue(there ?? row) },
        edits: there !== undefined,
        action: (parsed) => setOption(fsid, { name, who: String(parsed.who ?? ""), value: String(parsed.value ?? "") }),
        headline: ({ who: whom }) => t("option.setHeadline", { name, who: String(whom) }),
        checks: async () => checksOf(row, t),
        undo: ({ who: whom }) => {
          // The previous value is unknown, so there is no undo.
          if (!places) return undefined;
          return undoOf(
            fsid,
            name,
            String(whom),
            places.find((one) => whoOf(one) === whom),
            t,
          );
        },
        returnTo,
      });
    };

    const remove = (row: OptionRow, returnTo: Focus = null) => {
      const { name } = row;
      const who = whoOf(row);
      openSheet({
        actions: [removeOption(fsid, { who, name })],
        title: t("option.removeTitle", { name, who }),
        text: t("option.removeText", { value: row.default ?? "" }),
        button: t("option.remove"),
        headline: t("option.removeHeadline", { name, who }),
        checks: async () => checksOf(row, t),
        undo:
          row.value === null
            ? undefined
            : {
                headline: t("option.setHeadline", { name, who }),
                action: setOption(fsid, { who, name, value: row.value }),
              },
        returnTo,
      });
    };

    const actionsOf = (row: OptionRow): RowAction[] => {
      if (row.settable === false) return [];
      const who = whoOf(row);
      const stored = row.source === "database";
      return applicable([
        {
          key: "set",
          label: t(stored ? "option.change" : "option.set"),
          icon: "edit",
          run: (from) => void set(row, who, from),
        },
        {
          key: "other",
          label: t("option.setElsewhere"),
          icon: "plus",
          when: stored,
          run: (from) => void set(row, "", from),
        },
        removeAction(t("option.remove"), (from) => remove(row, from), { when: stored }),
      ]);
    };

    return { set, remove, actionsOf };
  }, [fsid, t, client]);
}

/** Where the option is set now; null if unknown. */
async function placesOf(client: QueryClient, fsid: string, name: string): Promise<OptionRow[] | null> {
  try {
    const { data } = await client.fetchQuery(configurationQueries.option(fsid, name));
    return data.filter(({ source }) => source === "database");
  } catch {
    return null;
  }
}

async function classesOf(client: QueryClient, fsid: string): Promise<string[]> {
  try {
    const { data } = await client.ensureQueryData(configurationQueries.classes(fsid));
    return data.map(({ name }) => name);
  } catch {
    return [];
  }
}

function undoOf(fsid: string, name: string, who: string, before: OptionRow | undefined, t: T) {
  if (!before)
    return { headline: t("option.removeHeadline", { name, who }), action: removeOption(fsid, { who, name }) };
  // A secret is never shown to us, so it cannot be put back.
  if (before.value === null) return undefined;
  return {
    headline: t("option.setHeadline", { name, who }),
    action: setOption(fsid, { who, name, value: before.value }),
  };
}

/** Options of one kind of daemon are mostly set for all of that kind. */
function sectionFor({ name, services }: OptionRow): string {
  if (name.startsWith("mgr/")) return "mgr";
  const [service, ...others] = services;
  if (others.length > 0 || service === undefined) return SECTIONS.find((one) => name.startsWith(`${one}_`)) ?? "global";
  if (service === "rgw" || service.startsWith("rbd")) return "client";
  return SECTIONS.find((one) => one === service) ?? "global";
}

function shownValue({ value, type }: OptionRow): string {
  if (type === "bool" && value !== null) return value === "true" || value === "1" ? "true" : "false";
  return value ?? "";
}

function valueField(row: OptionRow, t: T): FormField {
  const common = {
    name: "value",
    label: t("option.value"),
    help: [rangeText(row, t), defaultText(row, t)].filter(Boolean).join(" "),
  };
  const choices = row.type === "bool" ? ["true", "false"] : row.enum_values;
  if (choices.length > 0) return { ...common, kind: "select", options: asOptions(choices) };
  // An empty text is a value, too.
  return { ...common, whenEmpty: "" };
}

const TYPES = ["int", "uint", "float", "size", "secs", "millisecs", "str", "addr", "uuid", "bool"] as const;

/** What values there are, in words: `a whole number, 1 to 64.` */
export function rangeText({ type, min, max }: OptionRow, t: T): string {
  const kind = TYPES.find((one) => one === type);
  const words = kind ? t(`option.types.${kind}`) : (type ?? "");
  if (!words) return "";
  if (min && max) return t("option.between", { type: words, min, max });
  if (min) return t("option.atLeast", { type: words, min });
  if (max) return t("option.atMost", { type: words, max });
  return t("option.ofType", { type: words });
}

function defaultText(row: OptionRow, t: T): string {
  return row.default && !row.secret ? t("option.defaultIs", { value: row.default }) : "";
}

/** The effect of the change, according to the option's metadata. */
function checksOf(row: OptionRow, t: T): Check[] {
  const checks: Check[] = [];
  if (row.needs_restart === null) checks.push({ key: "effect", tone: "warn", text: t("option.impact.unknown") });
  else if (row.needs_restart) {
    const daemons = row.services.filter((one) => one !== "common").join(", ");
    const text = daemons ? t("option.impact.restartOf", { daemons }) : t("option.impact.restart");
    checks.push({ key: "effect", tone: "warn", text });
  } else checks.push({ key: "effect", tone: "ok", text: t("option.impact.atOnce") });
  if (row.level === "dev") checks.push({ key: "level", tone: "warn", text: t("option.impact.dev") });
  return checks;
}
