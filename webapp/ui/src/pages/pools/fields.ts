import type { TFunction } from "i18next";
import type { Creation, Update } from "@/api/resources";
import type { PoolRow } from "@/api/types";
import { asOptions, type FormField } from "@/components/sheets";

type T = TFunction<"pools">;

const FLAGS = ["nodelete", "noscrub", "nodeep-scrub", "nosizechange", "nopgchange", "bulk"] as const;

/** The fields that the form of an existing pool begins with. */
export const EDITED = [
  "name",
  "size",
  "min_size",
  "pg_num",
  "pg_autoscale_mode",
  "crush_rule",
  "applications",
  "target_size_ratio",
  "pg_num_min",
  "pg_num_max",
  "compression_mode",
  "compression_algorithm",
  "fast_read",
  "allow_ec_overwrites",
  "allow_ec_optimizations",
  ...FLAGS,
] as const;

export function createFields(t: T, rules: string[], profiles: string[]): FormField<Creation<"pool">>[] {
  const erasure = ({ type }: Record<string, unknown>) => type === "erasure";
  const replicated = ({ type }: Record<string, unknown>) => type !== "erasure";
  return [
    { name: "name", label: t("field.name"), help: t("field.nameHelp"), required: true },
    { name: "pg_num", label: t("field.pgNum"), help: t("field.pgNumHelp"), kind: "integer", required: true },
    {
      name: "type",
      label: t("field.type"),
      kind: "select",
      options: [
        { value: "replicated", label: t("replicated") },
        { value: "erasure", label: t("erasure") },
      ],
    },
    { name: "size", label: t("field.size"), help: t("field.sizeHelp"), kind: "integer", when: replicated },
    {
      name: "min_size",
      label: t("field.minSize"),
      help: t("field.sizeHelp"),
      kind: "integer",
      when: replicated,
      advanced: true,
    },
    {
      name: "erasure_code_profile",
      label: t("field.profile"),
      kind: "select",
      options: [{ value: "", label: t("field.ruleDefault") }, ...asOptions(profiles)],
      when: erasure,
    },
    {
      name: "crush_rule",
      label: t("field.rule"),
      kind: "select",
      options: [{ value: "", label: t("field.ruleDefault") }, ...asOptions(rules)],
      advanced: true,
    },
    { name: "applications", label: t("field.applications"), help: t("field.applicationsHelp"), kind: "words" },
    {
      name: "pg_autoscale_mode",
      label: t("field.autoscale"),
      help: t("field.autoscaleHelp"),
      kind: "select",
      options: modes(t, true),
      advanced: true,
    },
    {
      name: "quota_max_bytes",
      label: t("field.quotaBytes"),
      help: t("field.quotaBytesHelp"),
      kind: "bytes",
      advanced: true,
    },
  ];
}

function modes(t: T, unset: boolean) {
  const all = (["on", "warn", "off"] as const).map((value) => ({
    value: value as string,
    label: t(`autoscale.${value}`),
  }));
  return unset ? [{ value: "", label: t("field.ruleDefault") }, ...all] : all;
}

export function editFields(t: T, pool: PoolRow, rules: string[]): FormField<Update<"pool">>[] {
  const erasure = pool.type === "erasure";
  const unset = { value: "unset", label: t("field.unset") };
  const fields: (FormField<Update<"pool">> | false)[] = [
    { name: "name", label: t("field.name"), required: true, exact: true },
    { name: "pg_num", label: t("field.pgNum"), help: t("field.pgNumEditHelp"), kind: "integer", required: true },
    !erasure && { name: "size", label: t("field.size"), kind: "integer", required: true },
    { name: "min_size", label: t("field.minSize"), kind: "integer", required: true },
    {
      name: "crush_rule",
      label: t("field.rule"),
      kind: "select",
      options: asOptions(rules.length ? rules : [pool.crush_rule ?? ""]),
    },
    { name: "applications", label: t("field.applications"), help: t("field.applicationsHelp"), kind: "words" },
    {
      name: "pg_autoscale_mode",
      label: t("field.autoscale"),
      help: t("field.autoscaleHelp"),
      kind: "select",
      options: modes(t, false),
    },
    {
      name: "target_size_ratio",
      label: t("field.targetRatio"),
      help: t("field.targetRatioHelp"),
      kind: "number",
      advanced: true,
    },
    {
      name: "pg_num_min",
      label: t("field.pgMin"),
      help: t("field.unsetHelp"),
      kind: "integer",
      min: 0,
      advanced: true,
    },
    {
      name: "pg_num_max",
      label: t("field.pgMax"),
      help: t("field.unsetHelp"),
      kind: "integer",
      min: 0,
      advanced: true,
    },
    {
      name: "compression_mode",
      label: t("field.compression"),
      kind: "select",
      options: [unset, ...asOptions(["none", "passive", "aggressive", "force"])],
      advanced: true,
    },
    {
      name: "compression_algorithm",
      label: t("field.compressionAlgorithm"),
      kind: "select",
      options: [unset, ...asOptions(["none", "lz4", "snappy", "zlib", "zstd"])],
      advanced: true,
    },
    { name: "nodelete", label: t("field.nodelete"), kind: "switch", advanced: true },
    { name: "nosizechange", label: t("field.nosizechange"), kind: "switch", advanced: true },
    { name: "nopgchange", label: t("field.nopgchange"), kind: "switch", advanced: true },
    { name: "noscrub", label: t("field.noscrub"), kind: "switch", advanced: true },
    { name: "nodeep-scrub", label: t("field.nodeepScrub"), kind: "switch", advanced: true },
    { name: "bulk", label: t("field.bulk"), kind: "switch", advanced: true },
    erasure && { name: "fast_read", label: t("field.fastRead"), kind: "switch", advanced: true },
    erasure &&
      !pool.allow_ec_overwrites && {
        name: "allow_ec_overwrites",
        label: t("field.ecOverwrites"),
        kind: "switch",
        advanced: true,
      },
    erasure &&
      !pool.allow_ec_optimizations && {
        name: "allow_ec_optimizations",
        label: t("field.ecOptimizations"),
        kind: "switch",
        advanced: true,
      },
  ];
  return fields.filter((field) => field !== false);
}

export function quotaFields(t: T): FormField<Update<"pool">>[] {
  return [
    {
      name: "quota_max_bytes",
      label: t("field.quotaBytes"),
      help: t("field.quotaBytesHelp"),
      kind: "bytes",
      whenEmpty: 0,
    },
    {
      name: "quota_max_objects",
      label: t("field.quotaObjects"),
      help: t("field.quotaObjectsHelp"),
      kind: "integer",
      min: 0,
      required: true,
    },
  ];
}

export function profileFields(t: T): FormField<Creation<"erasure_profile">>[] {
  const plugin =
    (...names: string[]) =>
    (values: Record<string, unknown>) =>
      names.includes(String(values.plugin));
  return [
    { name: "name", label: t("field.name"), required: true },
    {
      name: "plugin",
      label: t("profile.plugin"),
      kind: "select",
      options: [{ value: "", label: t("field.ruleDefault") }, ...asOptions(["jerasure", "isa", "lrc", "shec", "clay"])],
    },
    { name: "k", label: t("profile.k"), kind: "integer", required: true },
    { name: "m", label: t("profile.m"), help: t("profile.mHelp"), kind: "integer", required: true },
    { name: "l", label: t("profile.l"), kind: "integer", required: true, when: plugin("lrc") },
    { name: "c", label: t("profile.c"), kind: "integer", when: plugin("shec") },
    { name: "d", label: t("profile.d"), kind: "integer", when: plugin("clay") },
    { name: "crush_failure_domain", label: t("profile.failureDomain"), help: t("profile.failureDomainHelp") },
    { name: "crush_device_class", label: t("profile.deviceClass"), help: t("profile.deviceClassHelp") },
    { name: "crush_root", label: t("profile.root"), advanced: true },
    {
      name: "technique",
      label: t("profile.technique"),
      help: t("profile.techniqueHelp"),
      when: plugin("", "jerasure", "isa", "shec"),
      advanced: true,
    },
  ];
}
