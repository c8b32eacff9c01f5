import { Text } from "@mantine/core";
import { useTranslation } from "react-i18next";
import type { Verdict } from "@/api/types";
import { type Look, StateMark } from "@/components/StateMark";
import { VerdictMark } from "@/components/VerdictMark";
import { roundedUp, secondsSince } from "@/format/age";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import { nameOf, type Operation, otherThan, type Plan } from "./data";

const STATE_LOOKS: Record<Operation["state"], Look> = {
  running: { tone: "info", icon: "play" },
  halted: { tone: "err", icon: "user" },
  cancelling: { tone: "warn", icon: "clock" },
  incomplete: { tone: "warn", icon: "warning" },
  cancelled: { tone: "quiet", icon: "cancel" },
  // It is not green, because a drill that has found a difference is complete, too.
  complete: { tone: "quiet", icon: "ok" },
};

/** Shows the clusters in the order in which most images are copied now. */
export function Direction({ plan }: { plan: Plan }) {
  const { t } = useTranslation("recovery");
  return t("direction", { from: nameOf(plan, plan.active), to: nameOf(plan, otherThan(plan, plan.active)) });
}

/** Shows the time since a moment, rounded up: a copy must never look newer than it is. */
export function AgeAtMost({ time }: { time: string | null }) {
  const { t } = useTranslation("recovery");
  const format = useFormat();
  const now = useNow();
  if (!time) return <span className="calamari-quiet">{t("unknown")}</span>;
  return (
    <time dateTime={time} title={format.full(time)}>
      {t("upTo", { age: format.duration(roundedUp(secondsSince(time, now))) })}
    </time>
  );
}

export function Readiness({ verdict, strong }: { verdict: Verdict; strong?: boolean }) {
  const { t } = useTranslation("recovery");
  return (
    <VerdictMark verdict={verdict} brief strong={strong}>
      {t(verdict.state === "ok" ? "ready" : "notReady")}
    </VerdictMark>
  );
}

/** Names the lost cluster. It stands for the plan's verdict, which is unknown without both clusters. */
export function LostMark({ plan, lost, strong }: { plan: Plan; lost: string; strong?: boolean }) {
  const { t } = useTranslation("recovery");
  return (
    <span data-verdict="unknown" title={plan.verdict.reason}>
      <StateMark tone="err" icon="critical" strong={strong}>
        {t("lost.mark", { cluster: nameOf(plan, lost) })}
      </StateMark>
    </span>
  );
}

/** Says when the contact with a cluster was lost. */
export function ContactLoss({ cluster, time }: { cluster: string; time: string | null }) {
  const { t } = useTranslation("recovery");
  const format = useFormat();
  const now = useNow();
  if (!time) return t("lost.atUnknownTime", { cluster });
  return t("lost.at", { cluster, time: format.zoned(time), age: format.age(time, now) });
}

export function NextStep({ plan }: { plan: Plan }) {
  const { t } = useTranslation("recovery");
  if (!plan.next_step) return null;
  return (
    <Text className="calamari-break" data-testid="next-step">
      <strong>{t("lost.nextStepLabel")}</strong> {plan.next_step}
    </Text>
  );
}

/** Shows a verdict's reason as a sentence. Its icon tells the state. */
export function Reason({ verdict, strong }: { verdict: Verdict; strong?: boolean }) {
  return (
    <span className="calamari-break">
      <VerdictMark verdict={verdict} strong={strong}>
        {verdict.reason || undefined}
      </VerdictMark>
    </span>
  );
}

export function OperationMark({ operation: { state, images } }: { operation: Operation }) {
  const { t } = useTranslation("recovery");
  if (state === "complete" && images.some(({ stage }) => stage === "differs")) {
    return <StateMark tone="err">{t("stage.differs")}</StateMark>;
  }
  return <StateMark {...STATE_LOOKS[state]}>{t(`state.${state}`)}</StateMark>;
}
