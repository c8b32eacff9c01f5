import { useTranslation } from "react-i18next";
import { Facts } from "@/components/Facts";
import { StateMark, type Tone } from "@/components/StateMark";
import { VerdictMark } from "@/components/VerdictMark";
import { roundedUp, secondsSince } from "@/format/age";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import type { ImageRow } from "./data";

type Props = { mirroring: NonNullable<ImageRow["mirroring"]> };

function Age({ mirroring: { copy_time: time } }: Props) {
  const { t } = useTranslation("images");
  const format = useFormat();
  const now = useNow();
  if (!time) return t("mirroring.ageUnknown");
  return (
    <time dateTime={time} title={format.full(time)}>
      {t("mirroring.age", { age: format.duration(roundedUp(secondsSince(time, now))) })}
    </time>
  );
}

function toneOf({ problem, verdict }: Props["mirroring"]): Tone {
  if (verdict.state === "error") return "err";
  if (problem || verdict.state === "warning") return "warn";
  return verdict.state === "ok" ? "info" : "quiet";
}

export function MirrorMark({ mirroring }: Props) {
  const { t } = useTranslation("images");
  const { primary, problem } = mirroring;
  return (
    <StateMark tone={toneOf(mirroring)} icon="copy" wrap>
      <span>
        {t(problem ? `mirroring.problem.${problem}` : primary === false ? "state.secondary" : "state.mirrored")} ·{" "}
        <Age mirroring={mirroring} />
      </span>
    </StateMark>
  );
}

export function CopyFacts({ mirroring }: Props) {
  const { t } = useTranslation("images");
  return (
    <Facts
      facts={[
        { label: t("mirroring.verdict"), value: <VerdictMark verdict={mirroring.verdict} /> },
        { label: t("mirroring.copy"), value: <MirrorMark mirroring={mirroring} /> },
        { label: t("mirroring.interval"), value: mirroring.interval && mirroring.interval / 60 },
      ]}
    />
  );
}
