import { useTranslation } from "react-i18next";
import { useFormat } from "@/format/useFormat";
import type { Status } from "./data";
import classes from "./Overview.module.css";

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
  const label = t("recovery.title");
  return (
    <div className={classes.progress} data-testid="recovery">
      <span>
        {seconds === null
          ? t("recovery.waiting", { count: left, left: format.number(left) })
          : t("recovery.left", { count: left, left: format.number(left), time: format.duration(seconds) })}
      </span>
      <progress value={share} max={1} aria-label={label} />
      <span>{format.percent(Math.floor(share * 1000) / 1000)}</span>
    </div>
  );
}
