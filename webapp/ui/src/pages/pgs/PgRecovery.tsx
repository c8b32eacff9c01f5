import { useTranslation } from "react-i18next";
import { Card } from "@/components/Card";
import { Facts } from "@/components/Facts";
import { OsdSet } from "@/components/PgState";
import { StateMark } from "@/components/StateMark";
import { useFormat } from "@/format/useFormat";
import { Ago } from "@/components/Ago";
import classes from "./Pgs.module.css";
import type { PgStep } from "./query";

/** In which states the group is at its primary, since when, and what keeps it there. */
export function PgRecovery({ steps }: { steps: PgStep[] }) {
  const { t } = useTranslation("pgs");
  const format = useFormat();
  return (
    <Card title={t("card.recovery")}>
      <ol className={classes.steps}>
        {steps.map((step) => (
          <li key={step.name}>
            <p className={classes.step}>
              <strong>{step.name}</strong> <Ago time={step.since} never={t("never")} />
            </p>
            {step.reasons.map((reason) => (
              <p key={reason}>
                <StateMark tone="err" wrap>
                  {reason}
                </StateMark>
              </p>
            ))}
            <Facts
              facts={[
                ...step.facts.map(({ key, osds }) => ({
                  label: t(`step.${key}`),
                  value: <OsdSet osds={osds} primary={-1} none={t("noOsd")} />,
                })),
                { label: t("step.recovering"), value: step.recovering > 0 ? format.number(step.recovering) : null },
                ...step.unfoundAt.map(({ osd, status }) => ({ label: t("step.unfoundAt", { osd }), value: status })),
              ]}
            />
          </li>
        ))}
      </ol>
    </Card>
  );
}
