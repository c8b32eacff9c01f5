import { Checkbox } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Action } from "@/api/action";
import { usePlanOf } from "@/api/commands";
import { risksOf } from "@/api/problem";
import { accepting, canAccept, distinct, riskKey } from "@/api/risks";
import type { Risk } from "@/api/types";
import { ManualLink } from "@/manual/links";
import classes from "./Sheet.module.css";
import type { Check } from "./sheets";

export interface Acceptance {
  /** The risks that the dialog shows. */
  risks: Risk[];
  accepted: Risk[];
  toggle: (risk: Risk, on: boolean) => void;
  /** The actions with the accepted risks. */
  actions: Action[];
}

/** The risks that the checks, the dry run and each refusal of the actions have named. */
export function useRisks(actions: readonly Action[], checks: readonly Check[], refusal: unknown): Acceptance {
  const plan = usePlanOf(actions);
  const refused = useRefused(actions, refusal);
  const [ticked, setTicked] = useState<string[]>([]);
  const found = [...checks.flatMap(({ risks }) => risks ?? []), ...risksOf(plan?.error), ...refused];
  const risks = canAccept(actions) ? distinct(found) : [];
  const accepted = risks.filter((risk) => ticked.includes(riskKey(risk)));
  const toggle = (risk: Risk, on: boolean) =>
    setTicked((keys) => (on ? [...keys, riskKey(risk)] : keys.filter((key) => key !== riskKey(risk))));
  return { risks, accepted, toggle, actions: accepting(actions, accepted) };
}

/** A refusal lists only what was not accepted, so they add up until the form is edited. */
function useRefused(actions: readonly Action[], refusal: unknown): Risk[] {
  const about = JSON.stringify(actions.map(({ path, body }) => [path, body]));
  const [known, setKnown] = useState({ refusal, about, risks: [] as Risk[] });
  const risks = known.about === about ? known.risks : [];
  if (known.refusal !== refusal) setKnown({ refusal, about, risks: [...risks, ...risksOf(refusal)] });
  return risks;
}

/** Each risk is accepted by itself, so one that appears while the dialog is open cannot pass unseen. */
export function Risks({ risks, accepted, toggle }: Acceptance) {
  const { t } = useTranslation();
  return (
    <section className={classes.checks} aria-label={t("confirm.risks")} data-tone="err" data-testid="risks">
      <h3 className={classes.heading}>{t("confirm.risks")}</h3>
      <ul className={classes.risks} aria-live="polite">
        {risks.map((risk) => (
          <li key={riskKey(risk)}>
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
    </section>
  );
}
