import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { Cut } from "@/components/Cut";
import { type Column, DataTable } from "@/components/DataTable";
import { type Look, StateMark } from "@/components/StateMark";
import { roundedUp, secondsSince } from "@/format/age";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import { ownerColumn } from "@/storage/owners";
import type { Step } from "./data";

const WORKING: Look = { tone: "info", icon: "running" };
/** The rows are in this order, so that what needs attention is seen among thousands. */
const STAGE_LOOKS: Record<Step["stage"], Look> = {
  differs: { tone: "err", icon: "error" },
  skipped: { tone: "warn", icon: "warning" },
  resyncing: WORKING,
  demoting: WORKING,
  copying: WORKING,
  promoting: WORKING,
  comparing: WORKING,
  waiting: { tone: "quiet", icon: "clock" },
  done: { tone: "ok", icon: "ok" },
};
const STAGES = Object.keys(STAGE_LOOKS);

function urgentFirst(left: Step, right: Step): number {
  const byStage = STAGES.indexOf(left.stage) - STAGES.indexOf(right.stage);
  return byStage || (left.lost_since ?? "").localeCompare(right.lost_since ?? "");
}

interface Props {
  steps: readonly Step[];
  caption: string;
  /** Nothing has been done yet, so the stage is only the first step. */
  isPreview?: boolean;
}

/** Shows what an operation does with each image. */
export function StepsTable({ steps, caption, isPreview }: Props) {
  const { t } = useTranslation("recovery");
  const rows = useMemo(() => steps.toSorted(urgentFirst), [steps]);
  const columns: Column<Step>[] = [
    { key: "id", title: t("column.image"), cell: ({ id }) => <Cut title={id} />, sort: ({ id }) => id },
    ...(steps.some(({ owner }) => owner) ? [ownerColumn<Step>(t("column.owner"))] : []),
    {
      key: "stage",
      title: t(isPreview ? "column.firstStep" : "column.stage"),
      cell: (step) => (isPreview ? <FirstStep step={step} /> : <Stage step={step} />),
      sort: ({ stage }) => STAGES.indexOf(stage),
    },
  ];
  return (
    <DataTable
      caption={caption}
      columns={columns}
      rows={rows}
      rowKey={idOf}
      empty={t("empty.steps")}
      maxHeight="16rem"
    />
  );
}

const idOf = ({ id }: Step) => id;

function Stage({ step }: { step: Step }) {
  const { t } = useTranslation("recovery");
  return (
    <div className="calamari-break">
      <StateMark {...STAGE_LOOKS[step.stage]}>{t(`stage.${step.stage}`)}</StateMark>
      {step.status && <span className="calamari-quiet"> · {step.status}</span>}
      {step.lost_since && <LostSince time={step.lost_since} />}
      {step.kept_as && <div>{t("keptAs", { image: step.kept_as })}</div>}
    </div>
  );
}

function LostSince({ time }: { time: string }) {
  const { t } = useTranslation("recovery");
  return <div>{t("lostSince", { time: useFormat().full(time) })}</div>;
}

function FirstStep({ step }: { step: Step }) {
  const { t } = useTranslation("recovery");
  if (step.stage === "demoting") return t("move.withoutLoss");
  if (step.stage === "skipped" || step.stage === "done") return <Stage step={step} />;
  if (!step.lost_since) return <span className="calamari-break">{step.status}</span>;
  return <PossibleLoss time={step.lost_since} />;
}

function PossibleLoss({ time }: { time: string }) {
  const { t } = useTranslation("recovery");
  const format = useFormat();
  const age = format.duration(roundedUp(secondsSince(time, useNow())));
  return (
    <StateMark tone="warn" wrap>
      {t("possibleLoss", { time: format.full(time), age })}
    </StateMark>
  );
}
