import type { QueryKey } from "@tanstack/react-query";
import type { TFunction } from "i18next";
import type { Action } from "@/api/action";
import type { Check } from "@/components/sheets";
import type { Draft, Planned } from "./data";

type T = TFunction<"declared">;

/** No plan has this id, so nothing is applied while none is shown. */
const NO_PLAN = "none";

/** Shows a plan in a dialog, and applies exactly that plan. */
export class Review {
  private planId = NO_PLAN;

  constructor(private readonly t: T) {}

  async show(reply: Promise<{ data?: Draft }>): Promise<Check[]> {
    this.planId = NO_PLAN;
    const draft = (await reply).data!;
    this.planId = draft.plan_id ?? NO_PLAN;
    return draftChecks(draft, this.t);
  }

  /** Adds the plan's id when the action is sent; the equivalents show it without. */
  action(shown: Action): Action {
    const refresh: QueryKey[] = [...(shown.refresh ?? [])];
    const run: Action["run"] = (ifMatch, body = shown.body) =>
      shown.run(ifMatch, { ...(body as object), plan_id: this.planId }).catch((error: unknown) => {
        refresh.push(["checks"]); // the dialog stays open, and shows the new plan
        throw error;
      });
    return { ...shown, refresh, run };
  }
}

/** The steps with risks come first: a plan can have hundreds of steps. The dialog asks for each of the plan's risks. */
export function draftChecks(draft: Pick<Draft, "plan" | "removes" | "notes" | "risks">, t: T): Check[] {
  const { plan, removes, notes } = draft;
  const risky = plan.filter(({ risks }) => risks.length > 0);
  const others = plan.filter(({ risks }) => risks.length === 0);
  const checks: Omit<Check, "key">[] = [
    ...risky.map((step) => ({
      tone: "warn" as const,
      text: t("plan.risky", { risks: risksOf(step, t), headline: step.headline }),
      detail: step.effect,
    })),
    ...(removes.length > 0
      ? [{ tone: "warn" as const, text: t("plan.removes", { objects: removes.join(", ") }) }]
      : []),
    ...notes.map((text) => ({ tone: "warn" as const, text })),
    ...others.map(({ headline, impact, effect }) => ({
      tone: impact === "none" ? ("ok" as const) : ("warn" as const),
      text: headline,
      detail: effect,
    })),
  ];
  if (checks.length === 0) checks.push({ tone: "ok", text: t("plan.empty") });
  return checks.map((check, at) => ({ key: String(at), ...check, risks: at === 0 ? draft.risks : undefined }));
}

/** The words for the codes that steps usually have. Any other code is shown as it is. */
const WORDS = {
  no_gateway: "interrupts_service",
  no_mds: "interrupts_service",
  clients_disconnected: "interrupts_service",
  io_blocked: "interrupts_service",
  pgs_inactive: "interrupts_service",
  in_use: "locks_out",
  redundancy_lost: "reduces_redundancy",
  never_clean: "reduces_redundancy",
  few_monitors: "reduces_redundancy",
  formats_disks: "formats_disk",
  second_cluster: "second_cluster",
  wider_access: "opens_access",
  data_lost: "deletes_data",
} as const;

export function risksOf({ risks, opens_to: to }: Planned, t: T): string {
  const words = risks.map((code) => {
    if (code === "wider_access" && to.includes("everybody")) return t("risk.opens_to_everybody");
    return Object.hasOwn(WORDS, code) ? t(`risk.${WORDS[code as keyof typeof WORDS]}`) : code;
  });
  return [...new Set(words)].join(" · ");
}
