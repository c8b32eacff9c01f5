import i18next from "i18next";
import { hasReadStale } from "@/api/client";
import type { Demands } from "@/api/risks";
import type { Check } from "./sheets";

/** Runs the checks of a dialog. If they have read anything stale, none of them passes. */
export async function runChecks(
  ask: (signal: AbortSignal) => Promise<Check[]>,
  cancelled: AbortSignal,
): Promise<Check[]> {
  // The objects of a bulk action share `cancelled`, and each is judged by its own replies.
  const signal = AbortSignal.any([cancelled]);
  const checks = await ask(signal);
  if (!hasReadStale(signal)) return checks;
  return checks.map((check) =>
    check.tone === "ok" ? { ...check, tone: "unknown", text: i18next.t("verdict.stale", { last: check.text }) } : check,
  );
}

/** Returns what the checks know that the server will demand. */
export function demandsIn(checks: readonly Check[]): Demands {
  return { risks: checks.flatMap(({ risks }) => risks ?? []), phrase: checks.find(({ confirm }) => confirm)?.confirm };
}
