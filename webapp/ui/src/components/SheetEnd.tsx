import { Alert, Button, Text } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useId, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Action } from "@/api/action";
import { usePlanOf } from "@/api/commands";
import { impactOf } from "@/api/impact";
import { risksOf } from "@/api/problem";
import { DialogFooter } from "./DialogFooter";
import { NeedsNote } from "./NeedsNote";
import { OutdatedNote } from "./OutdatedNote";
import { isForbidden, isLacking, problemText } from "./problemText";
import { type Acceptance, Risks } from "./Risks";
import { runChecks } from "./runChecks";
import classes from "./Sheet.module.css";
import { type Check, closeSheet, type Form, type Sheet } from "./sheets";
import { StateMark } from "./StateMark";
import type { Sending } from "./useSend";

/** Milliseconds. */
const TYPING = 500;

interface Props {
  open: Sheet | Form;
  /** Results of the safety checks. */
  results: CheckResults;
  /** What the actions do to the data. */
  impact: CheckResults;
  send: Sending;
  /** What would be sent now, its risks, and which of them the operator has accepted. */
  acceptance: Acceptance;
  /** The form still has the values of the present state, so there is nothing to send. */
  isUnchanged?: boolean;
  /** The note that says why nothing can be sent to this cluster. */
  lock?: ReactNode;
  /** Labels of the fields that show an error. They may be out of sight. */
  faultyLabels?: readonly string[];
  /** Names of the fields that show their own errors. */
  fields?: ReadonlySet<string>;
  /** The equivalents. */
  children: ReactNode;
}

/** The lower half of sheets and forms: checks, safer ways, equivalents, the word to type, the buttons. */
export function SheetEnd(props: Props) {
  const { open, results, impact, send, acceptance, isUnchanged, lock, faultyLabels = [], fields, children } = props;
  const { t } = useTranslation();
  const [typed, setTyped] = useState("");
  const asked = results.asked || impact.asked;
  const pending = results.pending || impact.pending;
  const list = [...results.list, ...impact.list];
  const { risks, accepted, phrase } = acceptance;
  const risky = isRisky(list) || risks.length > 0;
  const wanted = phrase ?? (open.always || risky ? open.typed : undefined);
  const demanded = !lock && wanted !== undefined;
  const warnings = useWarnings(acceptance.actions);
  const checks = asked && !send.outdated && (
    <Checks title={t(open.dryRun ? "confirm.changes" : "confirm.checks")} pending={pending} list={list} />
  );

  function obstacle(): ReactNode {
    if (lock) return lock;
    if (send.outdated) return t("obstacle.outdated");
    if (isUnchanged) return t("obstacle.unchanged");
    if (pending) return t("obstacle.checking");
    if (accepted.length < risks.length) return t("obstacle.risks", { count: risks.length - accepted.length });
    if (acceptance.pending) return t("obstacle.checking");
    if (demanded && typed !== wanted) return t(typed ? "obstacle.mistyped" : "obstacle.untyped");
    return null;
  }

  return (
    <>
      {warnings.length > 0 && !send.outdated && (
        <Checks title={t("confirm.warnings")} testId="warnings" pending={false} list={warnings} />
      )}
      {!isRisky(list) && checks}
      {open.alternatives && open.alternatives.length > 0 && (risky || !asked) && (
        <section aria-label={t("confirm.alternatives")} className={classes.alternatives}>
          <h3 className={classes.heading}>{t("confirm.alternatives")}</h3>
          {open.alternatives.map(({ label, help, run }) => (
            <div key={label} className={classes.alternative}>
              <Text size="sm">{help}</Text>
              <Button size="compact-sm" variant="default" onClick={run}>
                {label}
              </Button>
            </div>
          ))}
        </section>
      )}
      {!send.outdated && children}
      <DialogFooter
        confirmation={
          demanded && !send.outdated
            ? {
                label: t("confirm.typeName", { name: wanted }),
                value: typed,
                onChange: (event) => setTyped(event.currentTarget.value),
                "data-autofocus": true,
              }
            : undefined
        }
        obstacle={obstacle()}
        remark={faultyLabels.length > 0 && t("obstacle.fields", { fields: faultyLabels.join(", ") })}
        cancel={{ label: open.keep ?? t("cancel"), run: closeSheet }}
        submit={{ label: open.button, color: open.danger || risky ? "red" : undefined, loading: send.isPending }}
      >
        {send.outdated && (
          <Scrollable>
            <OutdatedNote
              outdated={send.outdated}
              fields={open.kind === "form" ? open.fields : undefined}
              onAccept={send.accept}
            />
          </Scrollable>
        )}
        {checks && isRisky(list) && <Scrollable>{checks}</Scrollable>}
        {risks.length > 0 && !send.outdated && <Risks {...acceptance} />}
        <Refusal send={send} showsRisks={risks.length > 0} fields={fields} />
      </DialogFooter>
    </>
  );
}

/** Lets a long note in the footer scroll by itself, also with the keyboard. */
function Scrollable({ children }: { children: ReactNode }) {
  return (
    // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex
    <div className={classes.scrollable} tabIndex={0}>
      {children}
    </div>
  );
}

/** Says why the server has refused the call, unless a field says so. */
function Refusal({ send, showsRisks, fields }: Pick<Props, "send" | "fields"> & { showsRisks: boolean }) {
  const { t } = useTranslation();
  const lacking = isLacking(send.error) ? send.error : null;
  const forRisks = showsRisks && risksOf(send.error).length > 0;
  // The server says which of the accepted risks the role may not accept.
  const text = showsRisks && isForbidden(send.error) ? send.error?.detail : problemText(send.error, t);
  const shownAtField = !forRisks && Object.keys(send.error?.errors ?? {}).some((name) => fields?.has(name));
  return (
    <>
      {lacking && <NeedsNote problem={lacking} />}
      {((send.error && !lacking) || send.accepted) && !shownAtField && (
        <Alert color="red" variant="light" role="alert">
          {send.error && !lacking && (forRisks && !send.accepted ? t("confirm.refusedForRisks") : text)}
          {send.accepted && <div>{t("confirm.accepted", send.accepted)}</div>}
        </Alert>
      )}
    </>
  );
}

/** A check failed or is inconclusive. */
export function isRisky(list: readonly Check[]): boolean {
  return list.some(({ tone }) => tone === "err" || tone === "unknown");
}

interface CheckResults {
  /** Whether there are any checks. */
  asked: boolean;
  pending: boolean;
  list: Check[];
}

/** Run each time a sheet opens or its subject changes: an old result may no longer be safe. */
export function useChecks(ask: Sheet["checks"], about = ""): CheckResults {
  const { t } = useTranslation();
  const id = useId();
  const asked = ask !== undefined;
  const { data, error, isPending } = useQuery({
    queryKey: ["checks", id, about],
    queryFn: ({ signal }) => runChecks(ask!, signal),
    enabled: asked,
    gcTime: 0,
    retry: false,
    refetchInterval: false,
  });
  if (error) {
    const detail = problemText(error, t);
    return {
      asked,
      pending: false,
      list: [{ key: `failed${about}`, tone: "unknown", text: t("confirm.checkFailed", { detail }) }],
    };
  }
  return { asked, pending: asked && isPending, list: data ?? [] };
}

/** The actions' impact; debounced in forms. */
export function useImpact(
  { moves: fsid, dryRun }: Pick<Sheet, "moves" | "dryRun">,
  actions: readonly Action[],
): CheckResults {
  const now = JSON.stringify(actions.map(({ path, body }) => [path, body]));
  const [about] = useDebouncedValue(now, TYPING);
  const ask = dryRun ?? (fsid === undefined ? undefined : (list, signal) => impactOf(fsid, list, signal, true));
  const asks = ask !== undefined && actions.length > 0;
  const results = useChecks(asks && about === now ? (signal) => ask(actions, signal) : undefined, about);
  return about === now || !asks ? results : { asked: true, pending: true, list: [] };
}

/** Returns the remarks of the server's plan. They concern what does no harm, so nothing waits for them. */
export function useWarnings(actions: readonly Action[]): Check[] {
  const warnings = usePlanOf(actions)?.data?.warnings ?? [];
  return warnings.map(({ message }, at) => ({ key: String(at), tone: "warn", text: message }));
}

export function Checks({
  title,
  testId = "checks",
  pending,
  list,
}: {
  title: string;
  testId?: string;
  pending: boolean;
  list: Check[];
}) {
  const { t } = useTranslation();
  const worst = list.some(({ tone }) => tone === "err")
    ? "err"
    : list.some(({ tone }) => tone === "warn" || tone === "unknown")
      ? "warn"
      : "ok";
  return (
    <section
      className={classes.checks}
      aria-label={title}
      aria-busy={pending}
      data-tone={pending ? undefined : worst}
      data-testid={testId}
    >
      <h3 className={classes.heading}>{title}</h3>
      <div role="status">
        <ul>
          {pending && <li className="calamari-quiet">{t("confirm.checking")}</li>}
          {list.map((check) => (
            <li key={check.key}>
              <CheckLine check={check} />
            </li>
          ))}
        </ul>
      </div>
    </section>
  );
}

export function CheckLine({ check: { tone, text, detail } }: { check: Omit<Check, "key"> }) {
  return (
    <>
      <StateMark tone={tone === "unknown" ? "quiet" : tone} wrap>
        {text}
      </StateMark>
      {detail && <div className={classes.detail}>{detail}</div>}
    </>
  );
}
