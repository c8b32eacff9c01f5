import { useTranslation } from "react-i18next";
import type { Status } from "@/api/status";
import { useFormat } from "@/format/useFormat";
import classes from "./Requests.module.css";

export interface Recovery {
  /** Object replicas that are degraded or misplaced. */
  left: number;
  /** 0 to 1: the share of replicas that are in place. */
  share: number;
  /** At the current rate; null if no recovery is in progress. */
  seconds: number | null;
}

export function recoveryOf(pgmap: Status["pgmap"]): Recovery | null {
  const left = (pgmap.degraded_objects ?? 0) + (pgmap.misplaced_objects ?? 0);
  if (left === 0) return null;
  const total = Math.max(left, pgmap.degraded_total ?? pgmap.misplaced_total ?? 0);
  const pace = pgmap.recovering_objects_per_sec ?? 0;
  return { left, share: 1 - left / total, seconds: pace > 0 ? left / pace : null };
}

/** How far a recovery is, and how long it takes. */
export function RecoveryLine({ recovery: { left, share, seconds } }: { recovery: Recovery }) {
  const { t } = useTranslation("overview");
  const format = useFormat();
  const values = { count: left, left: format.number(left) };
  return (
    <ProgressLine label={t("recovery.title")} share={share} testId="recovery">
      {seconds === null
        ? t("recovery.waiting", values)
        : t("recovery.left", { ...values, time: format.duration(seconds) })}
    </ProgressLine>
  );
}

export function ProgressLine({
  label,
  share,
  testId,
  children = label,
}: {
  label: string;
  share: number;
  testId?: string;
  children?: string;
}) {
  const format = useFormat();
  return (
    <div className={classes.recovery} data-testid={testId}>
      <span>{children}</span>
      <progress className={classes.progress} value={share} max={1} aria-label={label} />
      <span>{format.percent(Math.floor(share * 1000) / 1000)}</span>
    </div>
  );
}
