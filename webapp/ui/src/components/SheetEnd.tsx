import { Alert, Button, Group, Text, TextInput } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useId, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Action } from "@/api/action";
import { impactOf } from "@/api/impact";
import type { IconName } from "@/icons";
import { problemText } from "./problemText";
import classes from "./Sheet.module.css";
import { type Check, type CheckTone, closeSheet, type Form, type Sheet } from "./sheets";
import { StateMark, type Tone } from "./StateMark";
import type { Sending } from "./useSend";

const LOOK: Record<CheckTone, { tone: Tone; icon: IconName }> = {
  ok: { tone: "ok", icon: "ok" },
  warn: { tone: "warn", icon: "warning" },
  err: { tone: "err", icon: "error" },
  unknown: { tone: "quiet", icon: "question" },
};

/** Milliseconds. */
const TYPING = 500;

interface Props {
  open: Sheet | Form;
  /** Results of the safety checks. */
  results: CheckResults;
  send: Pick<Sending, "isPending" | "error" | "accepted">;
  /** What would be sent now. */
  actions: readonly Action[];
  /** Whether there is anything to send. */
  ready: boolean;
  /** Names of the fields that show their own errors. */
  fields?: ReadonlySet<string>;
  /** The equivalents. */
  children: ReactNode;
}

/** The lower half of sheets and forms: checks, safer ways, equivalents, the word to type, the buttons. */
export function SheetEnd({ open, results, send, actions, ready, fields, children }: Props) {
  const { t } = useTranslation();
  const [typed, setTyped] = useState("");
  const impact = useImpact(open, actions);
  const asked = results.asked || impact.asked;
  const pending = results.pending || impact.pending;
  const list = [...results.list, ...impact.list];
  const risky = isRisky(list);
  const demanded = open.typed !== undefined && (open.always || risky);
  const may = ready && !pending && (!demanded || typed === open.typed);
  const shownAtField = Object.keys(send.error?.errors ?? {}).some((name) => fields?.has(name));
  return (
    <>
      {asked && <Checks title={t(open.dryRun ? "confirm.changes" : "confirm.checks")} pending={pending} list={list} />}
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
      {children}
      {demanded && (
        <TextInput
          label={t("confirm.typeName", { name: open.typed })}
          value={typed}
          onChange={(event) => setTyped(event.currentTarget.value)}
          autoComplete="off"
          spellCheck={false}
          data-autofocus
        />
      )}
      {send.error && !shownAtField && (
        <Alert color="red" variant="light" role="alert">
          {problemText(send.error, t)}
          {send.accepted && <div>{t("confirm.accepted", send.accepted)}</div>}
        </Alert>
      )}
      <Group justify="flex-end" className={classes.buttons}>
        <Button variant="default" onClick={closeSheet}>
          {open.keep ?? t("cancel")}
        </Button>
        <Button
          type="submit"
          color={open.danger || risky ? "red" : undefined}
          loading={send.isPending}
          disabled={!may}
        >
          {open.button}
        </Button>
      </Group>
    </>
  );
}

/** A check failed or is inconclusive. */
function isRisky(list: readonly Check[]): boolean {
  return list.some(({ tone }) => tone === "err" || tone === "unknown");
}

/** Whether `forced` is what is shown and sent. */
export function isForced({ forcedBy }: Sheet | Form, list: readonly Check[]): boolean {
  return isRisky(list.filter(({ key }) => forcedBy === undefined || key === forcedBy));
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
    queryFn: ({ signal }) => ask!(signal),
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
function useImpact({ moves: fsid, dryRun }: Pick<Sheet, "moves" | "dryRun">, actions: readonly Action[]): CheckResults {
  const now = JSON.stringify(actions.map(({ path, body }) => [path, body]));
  const [about] = useDebouncedValue(now, TYPING);
  const ask = dryRun ?? (fsid === undefined ? undefined : (list, signal) => impactOf(fsid, list, signal));
  const asks = ask !== undefined && actions.length > 0;
  const results = useChecks(asks && about === now ? (signal) => ask(actions, signal) : undefined, about);
  return about === now || !asks ? results : { asked: true, pending: true, list: [] };
}

function Checks({ title, pending, list }: { title: string; pending: boolean; list: Check[] }) {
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
      data-testid="checks"
    >
      <h3 className={classes.heading}>{title}</h3>
      <div role="status">
        <ul>
          {pending && <li className="calamari-quiet">{t("confirm.checking")}</li>}
          {list.map((check) => (
            <li key={check.key}>
              <StateMark {...LOOK[check.tone]} wrap>
                {check.text}
              </StateMark>
              {check.detail && <div className={classes.detail}>{check.detail}</div>}
            </li>
          ))}
        </ul>
      </div>
    </section>
  );
}
