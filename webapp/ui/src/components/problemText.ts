import type { TFunction } from "i18next";
import { ApiProblem } from "@/api/problem";

/** The user's role leaves it out. */
export function isForbidden(error: unknown): boolean {
  return error instanceof ApiProblem && ["permission_denied", "cluster_limited"].includes(error.code);
}

/** The call needs an agent on a host, or a cap that the key does not have. Nothing is broken. */
export function isLacking(error: unknown): error is ApiProblem & { code: "needs_agent" | "missing_cap" } {
  return error instanceof ApiProblem && ["needs_agent", "missing_cap"].includes(error.code);
}

/** Of a message of the server that ends with the command that adds a cap: the two parts. */
export function missingCapIn(message: string): { text: string; command: string } | undefined {
  const [, text, command] = /^(.*?) \(fix: (.* auth import .*)\)$/s.exec(message) ?? [];
  return text && command ? { text, command } : undefined;
}

/** Why something could not be loaded or done, in words. */
export function problemText(error: unknown, t: TFunction<"common">): string {
  if (!(error instanceof ApiProblem)) {
    return error instanceof Error ? error.message : String(error);
  }
  const { code, detail } = error;
  switch (code) {
    case "unreachable":
      return t("error.unreachable");
    case "not_ready":
      return t("error.notReady");
    case "cluster_unavailable":
    case "gateway_unavailable":
      return t("error.unavailable", { detail });
    case "service_unavailable":
      return t("error.service", { detail });
    case "not_delivered":
      return t("error.notDelivered", { detail });
    case "permission_denied":
      return t("error.forbidden");
    case "cluster_limited":
    case "confirmation_required":
    case "held_by_work":
    case "needs_agent":
    case "missing_cap":
      return detail;
    default:
      return t("error.other", { detail, code });
  }
}
