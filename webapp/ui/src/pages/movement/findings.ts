import type { TFunction } from "i18next";
import { hostLoss } from "@/api/capacity";
import type { Check } from "@/components/sheets";
import type { Format } from "@/format/useFormat";
import type { Plan } from "./data";

/** PGs that are named. */
const MOST = 10;

/** A plan as sentences. */
export function findingsOf(plan: Plan, t: TFunction<"movement">, format: Format): Check[] {
  const found: Check[] = plan.refusal ? [{ key: "refusal", tone: "err", text: plan.refusal }] : [];
  const usable = { before: format.bytes(plan.usable_bytes), after: format.bytes(plan.usable_bytes_after) };
  found.push(
    { key: "cost", tone: "ok", text: t("plan.cost", { count: plan.pgs, bytes: format.bytes(plan.bytes_to_move) }) },
    { key: "usable", tone: "ok", text: t("plan.usable", usable) },
  );
  const { key, tone } = hostLoss({
    survives_host: plan.survives_host_after ?? null,
    heals_host: plan.heals_host_after ?? null,
  });
  if (key !== "unknown") found.push({ key: "host", tone: tone === "ok" ? "ok" : "warn", text: t(`plan.${key}`) });
  if (plan.safe_bytes_after) {
    found.push({ key: "safe", tone: "ok", text: t("plan.safe", { safe: format.bytes(plan.safe_bytes_after) }) });
  }
  if (plan.pgs_unpinned) {
    const pgs = plan.unpinned?.slice(0, MOST).join(", ");
    found.push({ key: "unpinned", tone: "warn", text: t("plan.unpinned", { count: plan.pgs_unpinned, pgs }) });
  }
  return [...found, ...plan.warnings.map((text): Check => ({ key: text, tone: "warn", text }))];
}
