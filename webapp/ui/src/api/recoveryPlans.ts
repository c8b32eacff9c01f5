import { keys } from "./keys";
import { read } from "./read";

/** The stream says nothing when a verdict becomes unknown by its age alone. */
export const PLAN_POLL_INTERVAL_MS = 60_000;

export const plansQuery = () =>
  read("/api/v2/recovery_plan", { key: [...keys.recovery(), "list"], every: PLAN_POLL_INTERVAL_MS });
