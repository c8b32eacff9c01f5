import i18next from "i18next";
import type { Check } from "@/components/sheets";
import { formatDuration, secondsSince } from "@/format/age";
import { formatBytes, formatRate } from "@/format/bytes";
import { formatPercent } from "@/format/numbers";
import type { Action } from "./action";
import { api } from "./client";
import { previewOf } from "./commands";
import type { components } from "./schema";
import type { Risk } from "./types";

export type Preview = components["schemas"]["Preview"];
/** Maximum number of OSDs to name. */
const NAMED = 8;

/**
 * Simulates the actions' effect on the cluster's data, on a copy of its map.
 * `areSent`: the dialog sends these very actions, so it asks for their risks.
 */
export async function impactOf(
  fsid: string,
  actions: readonly Action[],
  signal: AbortSignal,
  areSent = false,
): Promise<Check[]> {
  const changes = previewOf(fsid, actions);
  const [{ data }] = await Promise.all([
    api.POST("/api/v2/cluster/{fsid}/preview", { params: { path: { fsid } }, body: { changes }, signal }),
    i18next.loadNamespaces("impact"),
  ]);
  return impactChecks(data!, areSent);
}

/** A preview as checks: red if I/O stops or the data movement cannot finish. */
export function impactChecks(preview: Preview, asksForRisks = false): Check[] {
  const risks = asksForRisks ? (preview.risks ?? []) : [];
  const [first, ...others] = [...cleanChecks(preview, risks), ...movementChecks(preview)];
  const checks: Check[] = [risks.length > 0 ? { ...first!, risks } : first!, ...others];
  const { state, reason } = preview.verdict;
  // The verdict also counts reserved hosts, which the figures do not.
  const isUnexplained =
    state === "error" && !checks.some(({ tone }) => tone === "err") && !risks.some(({ detail }) => detail === reason);
  return isUnexplained ? [{ key: "verdict", tone: "err", text: reason }, ...checks] : checks;
}

/** Says that PGs cannot become clean. It also says why, unless the dialog's risks do. */
function cleanChecks({ why_not_clean: why }: Preview, risks: readonly Risk[]): Check[] {
  if (!why) return [];
  const text = i18next.getFixedT(null, "impact")("notClean");
  const isAsked = risks.some(({ code }) => code === "never_clean");
  return [{ key: "clean", tone: "warn", text, detail: isAsked ? undefined : `${why}.` }];
}

function movementChecks(preview: Preview): Check[] {
  const t = i18next.getFixedT(null, "impact");
  const locale = i18next.language;
  const percent = (value: number) => formatPercent(value / 100, locale);
  const named = (osds: number[]) => {
    const names = osds
      .slice(0, NAMED)
      .map((osd) => `osd.${osd}`)
      .join(", ");
    return osds.length > NAMED ? t("andMore", { osds: names, count: osds.length - NAMED }) : names;
  };
  const { pgs_remapped: moved, pgs_undersized: fewer, pgs_below_min_size: stopped, fullest_after: fullest } = preview;
  const { state, reason } = preview.verdict;
  if (state === "unknown") return [{ key: "moves", tone: "unknown", text: reason }];
  if (moved === 0) return preview.why_not_clean ? [] : [{ key: "moves", tone: "ok", text: t("nothing") }];
  const values = { count: preview.pgs_total, moved, size: formatBytes(preview.bytes_to_move, locale) };
  const checks: Check[] = [
    {
      key: "moves",
      tone: preview.why_not_clean ? "warn" : "ok",
      text: t("moves", values),
      detail: preview.bytes_to_move > 0 ? timeOf(preview.estimate) : undefined,
    },
  ];
  if (fullest && preview.bytes_to_move > 0) {
    const text = t("fullest", {
      osd: `osd.${fullest.osd}`,
      before: percent(fullest.percent_before),
      after: percent(fullest.percent_after),
    });
    checks.push({ key: "fullest", tone: "ok", text });
  }
  if (stopped > 0) checks.push({ key: "stopped", tone: "err", text: t("stopped", { count: stopped }) });
  if (fewer > stopped) checks.push({ key: "fewer", tone: "warn", text: t("fewer", { count: fewer - stopped }) });
  const { too_full_after: full, nearfull_after: near } = preview;
  if (full.length > 0)
    checks.push({ key: "full", tone: "err", text: t("full", { count: full.length, osds: named(full) }) });
  if (near.length > 0)
    checks.push({ key: "near", tone: "warn", text: t("near", { count: near.length, osds: named(near) }) });
  return checks;
}

/** The estimated duration and its basis, or that there is no estimate. */
function timeOf(estimate: Preview["estimate"]): string {
  const t = i18next.getFixedT(null, "impact");
  const locale = i18next.language;
  if (!estimate) return t("timeUnknown");
  return t("time", {
    time: formatDuration(estimate.seconds, locale),
    rate: formatRate(estimate.bytes_per_second, locale),
    age: formatDuration(secondsSince(estimate.measured_at, Date.now()), locale),
  });
}
