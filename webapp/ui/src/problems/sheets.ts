import type { TFunction } from "i18next";
import { action } from "@/api/action";
import { clusterLabel } from "@/api/clusters";
import { labelPairs, parseLabels } from "@/api/labels";
import type { ClusterRow } from "@/api/types";
import { written } from "@/components/MomentInput";
import { type Focus, openForm, openSheet } from "@/components/sheets";
import { type ProblemRow, refresh, type SilenceRow } from "./data";

type T = TFunction<"problems">;
type Subject = Pick<ProblemRow, "fsid" | "hosts" | "severity">;

interface Values {
  fsid?: string;
  host?: string;
  labels?: string;
  starts_at?: string;
  /** In hours, or OTHER. */
  duration: string;
  hours?: number;
  reason: string;
}

const HOUR = 3600;
const HOURS = ["1", "4", "24", "168"] as const;
const OTHER = "other";

/** The narrowest silence that covers a problem. That of a host covers only its own outage, and no error. */
function conditionsFor({ fsid, hosts, severity }: Subject) {
  const host = hosts.length === 1 && severity === "WARNING" ? hosts[0] : undefined;
  return { fsid: fsid ?? "", host: host ?? "" };
}

export function createSilence(clusters: ClusterRow[], t: T, returnTo: Focus, problem?: Subject): void {
  openForm<Values>({
    title: t("silence.title"),
    text: t("silence.text"),
    button: t("silence.button"),
    fields: [
      {
        name: "fsid",
        label: t("cluster"),
        kind: "select",
        options: [
          { value: "", label: t("silence.anyCluster") },
          ...clusters.map((one) => ({ value: one.id, label: clusterLabel(one, clusters) })),
        ],
      },
      { name: "reason", label: t("reason"), required: true },
      { name: "host", label: t("silence.host"), help: t("silence.hostHelp"), suggestions: problem?.hosts },
      { name: "labels", label: t("silence.labels"), help: t("silence.labelsHelp") },
      { name: "starts_at", label: t("start"), help: t("silence.startHelp"), kind: "moment" },
      {
        name: "duration",
        label: t("silence.duration"),
        help: t("silence.durationHelp"),
        kind: "select",
        options: ([...HOURS, OTHER] as const).map((value) => ({ value, label: t(`silence.durations.${value}`) })),
      },
      {
        name: "hours",
        label: t("silence.hours"),
        kind: "integer",
        required: true,
        when: ({ duration }) => duration === OTHER,
      },
    ],
    initial: { fsid: "", host: "", duration: "4", ...(problem && conditionsFor(problem)) },
    action: ({ labels, starts_at: start, duration, hours, ...others }) =>
      action("post", "/api/v2/silence", {
        body: {
          ...others,
          labels: labels === undefined ? undefined : parseLabels(labels),
          starts_at: start === undefined ? undefined : written(start) || start,
          duration: (hours ?? Number(duration)) * HOUR,
        },
        refresh,
      }),
    headline: () => t("silence.headline"),
    returnTo,
  });
}

/** Its conditions, as `berlin, node3, env=test`. */
export function covered({ fsid, host, labels }: SilenceRow, clusters: ClusterRow[]): string {
  const cluster = clusters.find(({ id }) => id === fsid);
  return [cluster ? clusterLabel(cluster, clusters) : fsid, host, ...labelPairs(labels)].filter(Boolean).join(", ");
}

export function endSilence(silence: SilenceRow, clusters: ClusterRow[], t: T, returnTo: Focus): void {
  openSheet({
    actions: [action("delete", "/api/v2/silence/{id}", { params: { id: silence.id }, refresh })],
    title: t("end.title"),
    text: t("end.text"),
    facts: [
      { label: t("covers"), value: covered(silence, clusters) },
      { label: t("reason"), value: silence.reason },
    ],
    button: t("end.button"),
    headline: t("end.headline"),
    returnTo,
  });
}
