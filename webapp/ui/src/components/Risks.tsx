import { Checkbox } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Action } from "@/api/action";
import { usePlanOf } from "@/api/commands";
import { accepting, type Demands, demandsOf, isDemand, tickOf } from "@/api/risks";
import type { Risk } from "@/api/types";
import { ManualLink } from "@/manual/links";
import { demandsIn } from "./runChecks";
import classes from "./Sheet.module.css";
import type { Check } from "./sheets";

interface Choice {
  /** The risks that the dialog shows. */
  risks: readonly Risk[];
  accepted: readonly Risk[];
  toggle: (risk: Risk, on: boolean) => void;
}

export interface Acceptance extends Choice, Demands {
  /** The actions with the accepted risks and the phrase, which the dialog must have had typed before it sends them. */
  actions: Action[];
  /** The dry run may still name a risk behind those that are accepted. */
  pending: boolean;
}

/** Collects what the checks, the dry runs and the refusals of the actions demand. Editing a form starts again. */
export function useRisks(actions: readonly Action[], checks: readonly Check[], refusal: unknown): Acceptance {
  const about = JSON.stringify(actions.map(({ path, body }) => [path, body]));
  const [heard, setHeard] = useState<{ error: unknown; about: string }[]>([]);
  const [ticks, setTicks] = useState<string[]>([]);
  const { risks, phrase } = demandsOf(
    heard.filter((one) => one.about === about).map(({ error }) => error),
    demandsIn(actions.length > 0 ? checks : []),
  );
  const accepted = risks.filter((risk) => ticks.includes(tickOf(risk)));
  const toSend = actions.map((action) => accepting(action, { risks: accepted, phrase }));
  const plan = usePlanOf(toSend);
  const fresh = [refusal, !plan?.pending && plan?.error].filter(
    (error) => isDemand(error) && !heard.some((one) => one.error === error),
  );
  if (fresh.length > 0) setHeard([...heard, ...fresh.map((error) => ({ error, about }))]);
  return {
    risks,
    phrase,
    accepted,
    toggle: (risk, on) => setTicks((known) => toggled(known, tickOf(risk), on)),
    actions: toSend,
    pending: ticks.length > 0 && plan?.pending === true,
  };
}

export function toggled(ticks: readonly string[], tick: string, on: boolean): string[] {
  return on ? [...ticks, tick] : ticks.filter((other) => other !== tick);
}

export function Risks(choice: Choice) {
  const { t } = useTranslation();
  return (
    <section className={classes.checks} aria-label={t("confirm.risks")} data-tone="err" data-testid="risks">
      <h3 className={classes.heading}>{t("confirm.risks")}</h3>
      <RiskList {...choice} />
    </section>
  );
}

/** Each risk is accepted by itself, so one that appears while the dialog is open cannot pass unseen. */
export function RiskList({ risks, accepted, toggle }: Choice) {
  return (
    <ul className={`calamari-plain ${classes.risks}`} aria-live="polite">
      {risks.map((risk) => (
        <li key={tickOf(risk)}>
          <Checkbox
            color="red"
            label={risk.detail}
            description={risk.manual && <ManualLink path={risk.manual} />}
            checked={accepted.includes(risk)}
            onChange={(event) => toggle(risk, event.currentTarget.checked)}
          />
        </li>
      ))}
    </ul>
  );
}
