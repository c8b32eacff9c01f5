import { useTranslation } from "react-i18next";
import type { RequestRow } from "@/api/types";
import { PHASES } from "@/components/phases";
import { StateMark } from "@/components/StateMark";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import classes from "./Requests.module.css";

type Step = "requested" | "submitted" | "verifying";
const STEPS = ["requested", "submitted", "verifying"] as const;
/** The current step of an unfinished request. */
const AT: Partial<Record<RequestRow["phase"], Step>> = {
  new: "requested",
  submitted: "submitted",
  unknown: "submitted",
  verifying: "verifying",
};

/** A request's steps from queued to finished, with the current one marked. */
export function Steps({ row }: { row: RequestRow }) {
  const { t } = useTranslation("requests");
  const format = useFormat();
  const now = useNow();
  const at = AT[row.phase];
  const reached = at ? STEPS.indexOf(at) : STEPS.length;
  const begun = row.requested_at ? Date.parse(row.requested_at) : null;
  const after = (time: string | null | undefined) =>
    time && begun !== null ? t("took", { time: format.duration((Date.parse(time) - begun) / 1000) }) : null;
  const times: Record<Step, string | null> = {
    requested: row.requested_at ? format.moment(row.requested_at, now) : null,
    submitted: after(row.submitted_at),
    verifying: null,
  };
  return (
    <ol className={classes.steps} aria-label={t("steps")}>
      {STEPS.map((step, index) => {
        // What ended early has not come through every step: only those with a time are certain.
        const done = index < reached && (at !== undefined || row.phase === "complete" || times[step] !== null);
        const here = index === reached;
        return (
          <li key={step} aria-current={here ? "step" : undefined}>
            <StateMark {...(here ? PHASES[row.phase] : done ? PHASES.complete : { tone: "quiet", icon: "clock" })}>
              {t(`step.${step}`)}
            </StateMark>
            {times[step] && <span className="calamari-quiet"> {times[step]}</span>}
          </li>
        );
      })}
      <li aria-current={at ? undefined : "step"}>
        <StateMark {...(at ? { tone: "quiet", icon: "clock" } : PHASES[row.phase])}>
          {at ? t("step.ended") : t(`phase.${row.phase}`)}
        </StateMark>
        {!at && <span className="calamari-quiet"> {after(row.completed_at)}</span>}
      </li>
    </ol>
  );
}

/** Each request's progress when this browser first saw it, to estimate its rate. */
const first = new Map<string, { at: number; done: number }>();
/** Seconds of progress needed for an estimate. */
const MIN_SAMPLE = 5;

/** Progress and estimated time left, where they have been observed. */
export function Progress({ row: { id, progress } }: { row: RequestRow }) {
  const { t } = useTranslation("requests");
  const format = useFormat();
  const now = useNow();
  if (!progress || progress.total <= 0) return null;
  const { done, total } = progress;
  const seen = first.get(id);
  if (!seen || seen.done > done) first.set(id, { at: now, done });
  const seconds = seen ? (now - seen.at) / 1000 : 0;
  const gained = seen ? done - seen.done : 0;
  const left = seconds >= MIN_SAMPLE && gained > 0 ? ((total - done) * seconds) / gained : null;
  const label = t("shareLong", { done: format.number(done), total: format.number(total) });
  return (
    <div>
      <progress className={classes.progress} max={total} value={done} aria-label={label} />
      <div>
        {label}
        {left !== null && <span className="calamari-quiet"> · {t("eta", { time: format.duration(left) })}</span>}
      </div>
    </div>
  );
}
