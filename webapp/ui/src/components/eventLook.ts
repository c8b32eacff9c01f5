import type { EventRow } from "@/api/types";
import type { Look } from "./StateMark";

export type Severity = EventRow["severity"];

/** The most severe first, as the bars of the timeline stand on each other from below. */
export const SEVERITIES = ["CRITICAL", "ERROR", "WARNING", "RECOVERY", "INFO"] as const satisfies readonly Severity[];

export const LOOK: Record<Severity, Look> = {
  CRITICAL: { tone: "err", icon: "critical" },
  ERROR: { tone: "err", icon: "error" },
  WARNING: { tone: "warn", icon: "warning" },
  RECOVERY: { tone: "ok", icon: "recovery" },
  INFO: { tone: "quiet", icon: "info" },
};
