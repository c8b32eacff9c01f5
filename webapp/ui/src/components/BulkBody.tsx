import { Alert, Text, TextInput } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { useQueryClient } from "@tanstack/react-query";
import { type FormEvent, type ReactNode, useEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { accepting, demandsOf, isDemand, tickOf } from "@/api/risks";
import type { RequestRow } from "@/api/types";
import { objectsOf, type Seen } from "@/api/seen";
import { DialogFooter } from "./DialogFooter";
import { Equivalent } from "./Equivalent";
import { RiskList, toggled } from "./Risks";
import classes from "./Sheet.module.css";
import { CheckLine, Checks, isRisky, useWarnings } from "./SheetEnd";
import { type Bulk, closeSheet } from "./sheets";
import { toasts } from "./toasts";
import { useItemChecks } from "./useItemChecks";
import { refusalText, showAgain } from "./useSend";

/** Milliseconds. */
const TYPING = 400;
/** The server plans at most so many calls at once. */
const PLANNED = 1000;

type Outcome = { state: "submitted" | "done" | "unchanged" | "refused" | "failed"; detail?: string };
const TONES = { submitted: "unknown", done: "ok", unchanged: "ok", refused: "err", failed: "err" } as const;

/** One action on several objects. Each has its own checks, risks, confirmation, API call and outcome. */
export function BulkBody({ bulk, seen, lock }: { bulk: Bulk; seen: Seen; lock?: ReactNode }) {
  const { t } = useTranslation();
  const client = useQueryClient();
  const [input, setInput] = useState("");
  const [settled] = useDebouncedValue(input.trim(), TYPING);
  const results = useItemChecks(bulk, settled);
  const [ticks, setTicks] = useState<Record<number, string[]>>({});
  /** The refusals that demand something. Such an object has no outcome, and can be sent again. */
  const [refusals, setRefusals] = useState<Record<number, unknown[]>>({});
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
    const found = results[at];
    const { risks, phrase } = demandsOf(refusals[at] ?? [], found?.demands);
    const accepted = risks.filter((risk) => ticks[at]?.includes(tickOf(risk)));
    const possible = found !== undefined && !outcomes[at] && (risks.length > 0 || !isRisky(found.checks));
    const chosen = possible && accepted.length === risks.length && (phrase === undefined || sentences[at] === phrase);
    const action = chosen && accepting(item.action(input.trim()), { risks, phrase });
    return { at, item, found, possible, risks, accepted, phrase, action };
  });
  const actions = rows.flatMap(({ action }) => action || []);
  const checked = rows.every(({ found }) => found?.input === input.trim());
  const wasRefused = Object.keys(refusals).length > 0;
  const complete = checked && actions.length > 0 && (!bulk.input || input.trim() !== "");
  const planned = phase === "asking" && complete && actions.length <= PLANNED ? actions : [];
  const warnings = useWarnings(planned);
  const asksForCount = bulk.final && !lock && phase === "asking" && complete;

  function obstacle(): ReactNode {
    if (lock) return lock;
    if (phase !== "asking") return null;
    if (!checked) return t("obstacle.checking");
    if (!rows.some(({ possible }) => possible)) return t("obstacle.allSkipped");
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
    let asksAgain = false;
    for (const { at, action } of rows) {
      // A refusal does not stop the others, but closing the dialog does.
      if (!action || !isOpen.current) continue;
      try {
        const { requestId, unchanged } = await seen.run(action);
        if (requestId) requests.set(requestId, at);
        report(at, { state: requestId ? "submitted" : unchanged ? "unchanged" : "done" });
      } catch (error) {
        if (isDemand(error)) {
          asksAgain = true;
          setRefusals((known) => ({ ...known, [at]: [...(known[at] ?? []), error] }));
        } else report(at, { state: "refused", detail: refusalText(error, t) });
      }
    }
    setCount("");
    setPhase(asksAgain ? "asking" : "sent");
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
          readOnly={phase !== "asking" || wasRefused}
          value={input}
          onChange={(event) => setInput(event.currentTarget.value)}
          autoComplete="off"
          data-autofocus
        />
      )}
      <ul className={`calamari-plain ${classes.items}`} aria-label={t("bulk.objects")} aria-busy={!checked}>
        {rows.map(({ at, item, found, possible, risks, accepted, phrase, action }) => {
          const outcome = outcomes[at];
          const skipped =
            found && !outcome && !action && (phase !== "asking" || !possible || accepted.length < risks.length);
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
                found?.checks.map((check) => (
                  <div key={check.key}>
                    <CheckLine check={check} />
                  </div>
                ))
              )}
              {possible && phase === "asking" && risks.length > 0 && (
                <RiskList
                  risks={risks}
                  accepted={accepted}
                  toggle={(risk, on) => setTicks({ ...ticks, [at]: toggled(ticks[at] ?? [], tickOf(risk), on) })}
                />
              )}
              {possible && phase === "asking" && phrase !== undefined && (
                <TextInput
                  label={t("confirm.typeName", { name: phrase })}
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
        cancel={{ label: t(phase === "sent" || wasRefused ? "bulk.close" : "cancel"), run: closeSheet }}
        submit={
          phase === "sent"
            ? undefined
            : { label: bulk.button, color: bulk.danger ? "red" : undefined, loading: phase === "sending" }
        }
      >
        {phase === "asking" && wasRefused && (
          <Alert color="red" variant="light" role="alert">
            {t("bulk.again")}
          </Alert>
        )}
        {phase === "asking" && !wasRefused && checked && actions.length < rows.length && (
          <Text size="sm" role="status">
            {t("bulk.some", { chosen: actions.length, total: rows.length })}
          </Text>
        )}
      </DialogFooter>
    </form>
  );
}
