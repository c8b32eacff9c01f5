import classes from "./Meter.module.css";
import type { Tone } from "./StateMark";

interface Props {
  /** 0 to 1; more is drawn as full. */
  ratio: number;
  /** Read by screen readers, and shown beside the bar. */
  label: string;
  /** Warning thresholds; Ceph's by default. */
  warn?: number;
  full?: number;
  /** In place of the thresholds, if the server has judged. */
  tone?: Tone;
}

/** How much of something is used: a short bar and its number, so that colour is not needed. */
export function Meter({ ratio, label, warn = 0.85, full = 0.95, tone: given }: Props) {
  const tone = given ?? (ratio >= full ? "err" : ratio >= warn ? "warn" : "ok");
  return (
    <span className={classes.meter} data-tone={tone}>
      <span className={classes.bar} aria-hidden="true">
        <span style={{ width: `${Math.min(100, Math.max(0, ratio * 100))}%` }} />
      </span>
      <span>{label}</span>
    </span>
  );
}
