import { Button } from "@mantine/core";
import { useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import { Cut } from "@/components/Cut";
import { type Column, DataTable } from "@/components/DataTable";
import { type Look, StateMark } from "@/components/StateMark";
import { roundedUp, secondsSince } from "@/format/age";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import { ownerColumn } from "@/storage/owners";
import type { Operation, Preview, Step } from "./data";
import classes from "./Recovery.module.css";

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

/** So many rows leave room in a dialog for its risks and its buttons. */
const FIRST_ROWS = 3;

/** Shows what an operation does with each image. */
export function StepsTable({
  steps,
  kind,
  caption,
}: {
  steps: readonly Step[];
  kind: Operation["kind"];
  caption: string;
}) {
  const { t } = useTranslation("recovery");
  return (
    <Steps
      steps={steps}
      caption={caption}
      title={t("column.stage")}
      cell={(step) => <Stage step={step} kind={kind} />}
    />
  );
}

/** Shows what a move would do with each image. Nothing has been done yet, so the stage is only the first step. */
export function PreviewTable({ preview }: { preview: Preview }) {
  const { t } = useTranslation("recovery");
  return (
    <Steps
      steps={preview.images}
      caption={t("move.preview")}
      title={t("column.firstStep")}
      cell={(step) => <FirstStep step={step} contactLostAt={preview.contact_lost_at} />}
      firstRows={FIRST_ROWS}
    />
  );
}

interface StepsProps extends Pick<Column<Step>, "title" | "cell"> {
  steps: readonly Step[];
  caption: string;
  /** A button shows the other rows. */
  firstRows?: number;
}

function Steps({ steps, caption, title, cell, firstRows = Infinity }: StepsProps) {
  const { t } = useTranslation("recovery");
  const [showsAll, setShowsAll] = useState(false);
  const rows = useMemo(() => steps.toSorted(urgentFirst), [steps]);
  const columns: Column<Step>[] = [
    { key: "id", title: t("column.image"), cell: ({ id }) => <Cut title={id} />, sort: idOf },
    ...(steps.some(({ owner }) => owner) ? [ownerColumn<Step>(t("column.owner"))] : []),
    { key: "stage", title, cell, sort: ({ stage }) => STAGES.indexOf(stage), wide: true },
  ];
  return (
    <div>
      <DataTable
        caption={caption}
        columns={columns}
        rows={showsAll ? rows : rows.slice(0, firstRows)}
        rowKey={idOf}
        empty={t("empty.steps")}
        maxHeight="16rem"
      />
      {rows.length > firstRows && (
        <Button
          size="compact-sm"
          variant="default"
          className={classes.showAll}
          aria-expanded={showsAll}
          onClick={() => setShowsAll(!showsAll)}
        >
          {showsAll ? t("move.showFirst", { number: firstRows }) : t("move.showAll", { number: rows.length })}
        </Button>
      )}
    </div>
  );
}

const idOf = ({ id }: Step) => id;

function Stage({ step, kind }: { step: Step; kind?: Operation["kind"] }) {
  const { t } = useTranslation("recovery");
  return (
    <div className="calamari-break">
      <StateMark {...STAGE_LOOKS[step.stage]}>{t(`stage.${step.stage}`)}</StateMark>
      {step.status && <span className="calamari-quiet"> · {step.status}</span>}
      {step.lost_since && <LostSince time={step.lost_since} />}
      {step.kept_as && <div>{t(kind === "failover" ? "keptInSnapshot" : "keptAs", { image: step.kept_as })}</div>}
    </div>
  );
}

function LostSince({ time }: { time: string }) {
  const { t } = useTranslation("recovery");
  return <div>{t("lostSince", { time: useFormat().zoned(time) })}</div>;
}

function FirstStep({ step, contactLostAt }: { step: Step; contactLostAt: string | null }) {
  const { t } = useTranslation("recovery");
  if (step.stage === "demoting") return t("move.withoutLoss");
  if (step.stage === "skipped" || step.stage === "done") return <Stage step={step} />;
  if (!step.lost_since) return <span className="calamari-break">{step.status}</span>;
  return <PossibleLoss time={step.lost_since} contactLostAt={contactLostAt} />;
}

/** Measures the loss up to the last contact, so that it does not grow while the operator reads it. */
function PossibleLoss({ time, contactLostAt }: { time: string; contactLostAt: string | null }) {
  const { t } = useTranslation("recovery");
  const format = useFormat();
  const now = useNow();
  // Mirroring can go on while only Calamari has no contact.
  const isBeforeLoss = contactLostAt !== null && Date.parse(time) <= Date.parse(contactLostAt);
  const age = format.duration(roundedUp(secondsSince(time, isBeforeLoss ? Date.parse(contactLostAt) : now)));
  return (
    <StateMark tone="warn" wrap>
      {t(isBeforeLoss ? "possibleLossBeforeContact" : "possibleLoss", { time: format.zoned(time), age })}
    </StateMark>
  );
}
