import type { RequestRow } from "@/api/types";
import type { Look } from "./StateMark";

/** How the phases of a request look wherever one is shown. */
export const PHASES: Record<RequestRow["phase"], Look> = {
  new: { tone: "info", icon: "clock" },
  submitted: { tone: "info", icon: "running" },
  verifying: { tone: "info", icon: "running" },
  unknown: { tone: "warn", icon: "question" },
  complete: { tone: "ok", icon: "ok" },
  failed: { tone: "err", icon: "error" },
  cancelled: { tone: "quiet", icon: "cancel" },
};
