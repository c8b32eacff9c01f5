import type { TFunction } from "i18next";
import type { BodyOf } from "@/api/action";
import { clusterLabel } from "@/api/clusters";
import { labelPairs, parseLabels } from "@/api/labels";
import type { ClusterRow } from "@/api/types";
import { serverUrl } from "@/base";
import type { FormField, FormValues } from "@/components/sheets";
import type { TargetRow } from "./data";

type T = TFunction<"admin">;
export type Kind = TargetRow["kind"];

export type Body = BodyOf<"/api/v2/notification_target", "post">;
export type Values = Omit<Body, "kind" | "format" | "labels"> & {
  labels?: string;
  format?: Body["format"] | typeof BY_ADDRESS;
  /** Removes the stored password and headers, because an empty field keeps them. */
  forget?: boolean;
};
type Field = FormField<Values>;

export const KINDS = ["email", "webhook", "alertmanager", "pagerduty", "apprise", "heartbeat"] as const;
const SEVERITIES = ["CRITICAL", "ERROR", "WARNING", "INFO"] as const;
const SECURITIES = ["starttls", "tls", "none"] as const;
const FORMATS = ["json", "slack", "teams", "google_chat", "discord"] as const;
const CONTENTS = ["problems", "events"] as const;
/** For a new webhook: detect the format from the URL. */
const BY_ADDRESS = "auto";
const EXAMPLES = {
  webhook: "https://chat.example.com/hooks/…",
  alertmanager: "https://alertmanager.example.com:9093",
  pagerduty: undefined,
  apprise: "ntfys://ntfy.example.com/topic",
  heartbeat: "https://healthchecks.example.com/ping/…",
};

export function bodyOf<V extends Partial<Values>>({ lasting, format, labels, forget, ...others }: V) {
  const chosen: Values["format"] = format;
  const removed: Pick<Body, "password" | "headers"> = forget ? { password: "", headers: "" } : {};
  return {
    ...removed,
    ...others,
    labels: labels === undefined ? undefined : parseLabels(labels),
    lasting: lasting && lasting * 60,
    format: chosen === BY_ADDRESS ? undefined : chosen,
  };
}

/** The API never returns secrets: their fields start empty, and an empty field keeps the value. */
export function fields(kind: Kind, clusters: ClusterRow[], t: T, row?: TargetRow): Field[] {
  return [
    { name: "name", label: t("targets.name"), required: true },
    ...(kind === "email" ? mailFields(t, row) : urlFields(kind, t, row)),
    ...(kind === "heartbeat" ? [] : contentFields(kind, clusters, t)),
    { name: "calamari_url", label: t("targets.link"), help: t("targets.linkHelp"), whenEmpty: "", advanced: true },
    ...(kind === "email" || kind === "apprise" ? [] : httpFields(t, row)),
    ...(kind === "apprise" ? [] : [certificateField(t)]),
  ];
}

function mailFields(t: T, row?: TargetRow): Field[] {
  const when = ({ security }: FormValues) => security !== "none";
  return [
    {
      name: "recipients",
      label: t("targets.recipients"),
      help: t("targets.recipientsHelp"),
      kind: "words",
      required: true,
    },
    { name: "sender", label: t("targets.sender"), required: true },
    { name: "host", label: t("targets.host"), required: true },
    {
      name: "security",
      label: t("targets.security"),
      kind: "select",
      options: SECURITIES.map((value) => ({ value, label: t(`targets.securities.${value}`) })),
    },
    { name: "username", label: t("targets.username"), whenEmpty: "", when },
    { name: "password", label: t("targets.password"), help: row && t("targets.keep"), kind: "password", when },
    { name: "port", label: t("targets.port"), help: t("targets.portHelp"), kind: "integer", advanced: true },
  ];
}

function urlFields(kind: Exclude<Kind, "email">, t: T, row?: TargetRow): Field[] {
  const keep = row && t("targets.keep");
  const url: Field = {
    name: "webhook_url",
    label: t("targets.url"),
    help: keep ?? t(`targets.urlHelp.${kind}`),
    placeholder: EXAMPLES[kind],
    required: !row && kind !== "pagerduty",
  };
  if (kind === "pagerduty") {
    const help = keep ?? t("targets.routingKeyHelp");
    return [{ name: "routing_key", label: t("targets.routingKey"), help, kind: "password", required: !row }, url];
  }
  if (kind !== "webhook") return [url];
  return [
    url,
    {
      name: "format",
      label: t("targets.format"),
      help: t("targets.formatHelp"),
      kind: "select",
      options: [...(row ? [] : ([BY_ADDRESS] as const)), ...FORMATS].map((value) => ({
        value,
        label: t(`targets.formats.${value}`),
      })),
    },
    {
      name: "webhook_secret",
      label: t("targets.secret"),
      help: keep ?? t("targets.secretHelp"),
      kind: "password",
      advanced: true,
    },
  ];
}

function httpFields(t: T, row?: TargetRow): Field[] {
  const keep = row && t("targets.keep");
  const forget: Field = { name: "forget", label: t("targets.forget"), kind: "switch", advanced: true };
  return [
    { name: "username", label: t("targets.httpUser"), help: t("targets.httpUserHelp"), whenEmpty: "", advanced: true },
    { name: "password", label: t("targets.password"), help: keep, kind: "password", advanced: true },
    {
      name: "headers",
      label: t("targets.headers"),
      help: t(row ? "targets.headersKeep" : "targets.headersHelp"),
      kind: "area",
      advanced: true,
    },
    ...(row?.has_secret ? [forget] : []),
  ];
}

function certificateField(t: T): Field {
  return {
    name: "ca_certificate",
    label: t("targets.ca"),
    help: t("targets.caHelp"),
    kind: "area",
    whenEmpty: "",
    advanced: true,
  };
}

function contentFields(kind: Kind, clusters: ClusterRow[], t: T): Field[] {
  return [
    {
      name: "sends",
      label: t("targets.sends"),
      help: t("targets.sendsHelp"),
      kind: "select",
      options: CONTENTS.map((value) => ({ value, label: t(`targets.contents.${value}`) })),
      // These two get only problems.
      when: () => kind !== "alertmanager" && kind !== "pagerduty",
    },
    {
      name: "skip_expected",
      label: t("targets.skip"),
      help: t("targets.skipHelp"),
      kind: "switch",
      when: ({ sends }) => sends === "problems",
    },
    {
      name: "monthly_report",
      label: t("targets.report"),
      help: t("targets.reportHelp"),
      kind: "switch",
      when: () => kind === "email",
    },
    {
      name: "severity",
      label: t("targets.severity"),
      help: t("targets.severityHelp"),
      kind: "select",
      options: SEVERITIES.map((value) => ({ value, label: t(`targets.severities.${value}`) })),
    },
    {
      name: "lasting",
      label: t("targets.lasting"),
      help: t("targets.lastingHelp"),
      kind: "integer",
      min: 0,
      required: true,
    },
    {
      name: "clusters",
      label: t("targets.clusters"),
      help: t("targets.clustersHelp"),
      kind: "checks",
      options: clusters.map((one) => ({ value: one.id, label: clusterLabel(one, clusters) })),
      advanced: true,
    },
    { name: "labels", label: t("targets.labels"), help: t("targets.labelsHelp"), whenEmpty: "", advanced: true },
  ];
}

/** For all kinds: a form sends only the values of its own fields. */
export function initial(row?: TargetRow): FormValues {
  return {
    name: row?.name ?? "",
    recipients: row?.recipients.join(", ") ?? "",
    sender: row?.sender ?? "",
    host: row?.host ?? "",
    port: String(row?.port ?? ""),
    security: row?.security ?? "starttls",
    username: row?.username ?? "",
    format: row?.format ?? BY_ADDRESS,
    sends: row ? (row.sends ?? "events") : "problems",
    skip_expected: row ? row.skip_expected === true : true,
    monthly_report: row?.monthly_report === true,
    severity: row?.severity ?? "WARNING",
    lasting: String(Math.round((row?.lasting ?? 0) / 60)),
    clusters: row?.clusters.join(" ") ?? "",
    labels: labelPairs(row?.labels).join(", "),
    calamari_url: row ? (row.calamari_url ?? "") : serverUrl(),
    ca_certificate: row?.ca_certificate ?? "",
    forget: false,
  };
}
