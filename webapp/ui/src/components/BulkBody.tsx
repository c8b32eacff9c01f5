import { Text, TextInput } from "@mantine/core";
import { useQueryClient } from "@tanstack/react-query";
import { type FormEvent, type ReactNode, useEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import type { RequestRow } from "@/api/types";
import { objectsOf, type Seen } from "@/api/seen";
import { DialogFooter } from "./DialogFooter";
import { Equivalent } from "./Equivalent";
import { problemText } from "./problemText";
import { runChecks } from "./runChecks";
import classes from "./Sheet.module.css";
import { CheckLine, Checks, isRisky, useWarnings } from "./SheetEnd";
import { type Bulk, type BulkCheck, type BulkItem, type Check, closeSheet } from "./sheets";
import { toasts } from "./toasts";
import { refusalText, showAgain } from "./useSend";

/** The checks of so many objects run at the same time. */
const AT_ONCE = 4;
/** The server plans at most so many calls at once. */
const PLANNED = 1000;

type Outcome = { state: "submitted" | "done" | "unchanged" | "refused" | "failed"; detail?: string };
const TONES = { submitted: "unknown", done: "ok", unchanged: "ok", refused: "err", failed: "err" } as const;

/** The results of each object's checks, by its index. A check that fails to run counts as not known. */
function useItemChecks(items: readonly BulkItem[]): Record<number, BulkCheck[]> {
  const { t } = useTranslation();
  const [results, setResults] = useState<Record<number, BulkCheck[]>>({});
  useEffect(() => {
    const stop = new AbortController();
    const queue = [...items.entries()];
    const unknown = (error: unknown): Check[] => [
      { key: "failed", tone: "unknown", text: t("confirm.checkFailed", { detail: problemText(error, t) }) },
    ];
    const work = async () => {
      for (let next = queue.shift(); next && !stop.signal.aborted; next = queue.shift()) {
        const [at, { refusal, checks }] = next;
        const found: Check[] = refusal
          ? [{ key: "refusal", tone: "err", text: refusal }]
          : checks
            ? await runChecks(checks, stop.signal).catch(unknown)
            : [];
        if (!stop.signal.aborted) setResults((known) => ({ ...known, [at]: found }));
      }
    };
    for (let worker = 0; worker < AT_ONCE; worker += 1) void work();
    return () => stop.abort();
  }, [items, t]);
  return results;
}

/** One action on several objects. Each has its own checks, confirmation, API call and outcome. */
export function BulkBody({ bulk, seen, lock }: { bulk: Bulk; seen: Seen; lock?: ReactNode }) {
  const { t } = useTranslation();
  const client = useQueryClient();
  const checks = useItemChecks(bulk.items);
  const [input, setInput] = useState("");
  const [count, setCount] = useState("");
  const [sentences, setSentences] = useState<Record<number, string>>({});
  const [phase, setPhase] = useState<"asking" | "sending" | "sent">("asking");
  const [outcomes, setOutcomes] = useState<Record<number, Outcome>>({});
  const isOpen = useRef(true);
  useEffect(() => {
    isOpen.current = true;
    return () => void (isOpen.current = false);
  }, []);

  const rows = bulk.items.map((item, at) => {
    const found = checks[at];
    const safe = found !== undefined && !isRisky(found);
    const sentence = safe ? found.find(({ confirm }) => confirm)?.confirm : undefined;
    const chosen = safe && (sentence === undefined || sentences[at] === sentence);
    return {
      at,
      item,
      found,
      safe,
      sentence,
      action: chosen && item.action(sentence === undefined ? input.trim() : sentence),
    };
  });
  const actions = rows.flatMap(({ action }) => action || []);
  const checked = rows.every(({ found }) => found);
  const complete = checked && actions.length > 0 && (!bulk.input || input.trim() !== "");
  const planned = phase === "asking" && complete && actions.length <= PLANNED ? actions : [];
  const warnings = useWarnings(planned, null).list;
  const asksForCount = bulk.final && !lock && phase === "asking" && complete;

  function obstacle(): ReactNode {
    if (lock) return lock;
    if (phase !== "asking") return null;
    if (!checked) return t("obstacle.checking");
    if (!rows.some(({ safe }) => safe)) return t("obstacle.allSkipped");
    if (actions.length === 0) return t("obstacle.noneConfirmed");
    if (!complete) return t("obstacle.empty", { field: bulk.input });
    if (asksForCount && count !== String(actions.length)) return t(count ? "obstacle.mistyped" : "obstacle.untyped");
    return null;
  }

  async function submit(event: FormEvent) {
    event.preventDefault();
    if (phase !== "asking" || obstacle()) return;
    setPhase("sending");
    const report = (at: number, outcome: Outcome) => setOutcomes((known) => ({ ...known, [at]: outcome }));
    const requests = new Map<string, number>();
    for (const { at, action } of rows) {
      // A refusal does not stop the others, but closing the dialog does.
      if (!action || !isOpen.current) continue;
      try {
        const { requestId, unchanged } = await seen.run(action);
        if (requestId) requests.set(requestId, at);
        report(at, { state: requestId ? "submitted" : unchanged ? "unchanged" : "done" });
      } catch (error) {
        report(at, { state: "refused", detail: refusalText(error, t) });
      }
    }
    setPhase("sent");
    if (requests.size === 0) return;
    const title = bulk.title.replace(/[?？]$/, "");
    const headline =
      requests.size < rows.length
        ? t("toast.part", { headline: title, done: requests.size, total: rows.length })
        : title;
    const onEnded = ({ id, error, error_message: detail }: RequestRow) =>
      report(requests.get(id)!, error ? { state: "failed", detail } : { state: "done" });
    const settle = () => showAgain(client, objectsOf(actions));
    toasts.show(
      { tone: "busy", text: t("toast.submitted", { headline }) },
      { headline, requestIds: [...requests.keys()], onEnded, settle },
    );
  }

  return (
    <form onSubmit={(event) => void submit(event)} className="calamari-stack">
      {bulk.text && <Text component="div">{bulk.text}</Text>}
      {bulk.input && (
        <TextInput
          label={bulk.input}
          required
          readOnly={phase !== "asking"}
          value={input}
          onChange={(event) => setInput(event.currentTarget.value)}
          autoComplete="off"
          data-autofocus
        />
      )}
      <ul className={`calamari-plain ${classes.items}`} aria-label={t("bulk.objects")} aria-busy={!checked}>
        {rows.map(({ at, item, found, safe, sentence, action }) => {
          const outcome = outcomes[at];
          const skipped = found && (phase === "asking" ? !safe : !action);
          return (
            <li key={at} aria-label={item.name}>
              <div className="calamari-line">
                <strong>{item.name}</strong>
                <span className="calamari-quiet">{found ? skipped && t("bulk.skipped") : t("confirm.checking")}</span>
              </div>
              {outcome ? (
                <div role="status">
                  <CheckLine
                    check={{ tone: TONES[outcome.state], text: t(`bulk.${outcome.state}`), detail: outcome.detail }}
                  />
                </div>
              ) : (
                found?.map((check) => (
                  <div key={check.key}>
                    <CheckLine check={check} />
                  </div>
                ))
              )}
              {sentence !== undefined && phase === "asking" && (
                <TextInput
                  label={t("confirm.typeName", { name: sentence })}
                  value={sentences[at] ?? ""}
                  onChange={(event) => setSentences({ ...sentences, [at]: event.currentTarget.value })}
                  autoComplete="off"
                  spellCheck={false}
                />
              )}
            </li>
          );
        })}
      </ul>
      {warnings.length > 0 && (
        <Checks title={t("confirm.warnings")} testId="warnings" pending={false} list={warnings} />
      )}
      {planned.length > 0 && <Equivalent actions={planned} />}
      <DialogFooter
        confirmation={
          asksForCount
            ? {
                label: t("bulk.typeCount", { number: actions.length }),
                value: count,
                onChange: (event) => setCount(event.currentTarget.value),
                inputMode: "numeric",
              }
            : undefined
        }
        obstacle={obstacle()}
        cancel={{ label: t(phase === "sent" ? "bulk.close" : "cancel"), run: closeSheet }}
        submit={
          phase === "sent"
            ? undefined
            : { label: bulk.button, color: bulk.danger ? "red" : undefined, loading: phase === "sending" }
        }
      >
        {phase === "asking" && checked && actions.length < rows.length && (
          <Text size="sm" role="status">
            {t("bulk.some", { chosen: actions.length, total: rows.length })}
          </Text>
        )}
      </DialogFooter>
    </form>
  );
}
