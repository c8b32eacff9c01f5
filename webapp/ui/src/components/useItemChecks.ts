import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Action } from "@/api/action";
import { refusalOf } from "@/api/commands";
import { accepting, type Demands, demandsOf } from "@/api/risks";
import { problemText } from "./problemText";
import { demandsIn, runChecks } from "./runChecks";
import type { Bulk, BulkItem, Check } from "./sheets";

/** The checks of so many objects run at the same time. */
const AT_ONCE = 4;

export interface ItemChecks {
  checks: Check[];
  demands: Demands;
  /** The dialog's input for which they hold. */
  input: string;
}

/** Runs each object's checks and dry run, and returns the results by its index. A check that fails to run counts as not known. */
export function useItemChecks({ items, input: label }: Bulk, input: string): Record<number, ItemChecks> {
  const { t } = useTranslation();
  const [results, setResults] = useState<Record<number, ItemChecks>>({});
  useEffect(() => {
    const stop = new AbortController();
    const queue = [...items.entries()];
    const unknown = (error: unknown): Check[] => [
      { key: "failed", tone: "unknown", text: t("confirm.checkFailed", { detail: problemText(error, t) }) },
    ];
    const examine = async (item: BulkItem): Promise<Omit<ItemChecks, "input">> => {
      if (item.refusal)
        return { checks: [{ key: "refusal", tone: "err", text: item.refusal }], demands: { risks: [] } };
      const checks = item.checks ? await runChecks(item.checks, stop.signal).catch(unknown) : [];
      const known = demandsIn(checks);
      return { checks, demands: label && !input ? known : await allDemands(item.action(input), known, stop.signal) };
    };
    const work = async () => {
      for (let next = queue.shift(); next && !stop.signal.aborted; next = queue.shift()) {
        const [at, item] = next;
        const found = await examine(item);
        if (!stop.signal.aborted) setResults((known) => ({ ...known, [at]: { ...found, input } }));
      }
    };
    for (let worker = 0; worker < AT_ONCE; worker += 1) void work();
    return () => stop.abort();
  }, [items, label, input, t]);
  return results;
}

/** Asks a second time with the first demands met, because the phrase and the risks come in separate refusals. */
async function allDemands(action: Action, known: Demands, signal: AbortSignal): Promise<Demands> {
  const refusal = await refusalOf(accepting(action, known), signal);
  if (!refusal) return known;
  const first = demandsOf([refusal], known);
  return demandsOf([await refusalOf(accepting(action, first), signal)], first);
}
