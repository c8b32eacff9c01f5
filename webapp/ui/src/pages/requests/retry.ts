import type { TFunction } from "i18next";
import { type Action, send } from "@/api/action";
import type { Data } from "@/api/read";
import { openSheet } from "@/components/sheets";

export type RequestDetail = Data<"/api/v2/request/{id}">;

/** Destructive or irreversible calls need the same confirmation as the first time. */
const ENDINGS = /\/command\/(lost|destroy|purge)$/;

/** The API call that created a request, to repeat it; null if it is unknown. */
export function originalCall({ id, call }: Pick<RequestDetail, "id" | "call">): Action | null {
  if (!call) return null;
  const path = `/api/v2/${call.path}`;
  const body = withoutOverride(call.body);
  // A new idempotency key: resending after a lost response still creates only one request.
  const key = `${id}-again-${Date.now()}`;
  return {
    method: call.method as Action["method"],
    path,
    body,
    // It applies to the state that its sender saw: another object may have the name by now.
    run: (ifMatch, sent = body) =>
      send(call.method.toLowerCase(), path, sent, { key, ifMatch: call.if_match ?? ifMatch }),
  };
}

/** Whoever repeats a call has not seen the risks that its sender accepted. `force: false` overrides nothing. */
function withoutOverride(body: unknown): unknown {
  if (typeof body !== "object" || body === null || Array.isArray(body)) return body ?? undefined;
  const overrides = ([name, value]: [string, unknown]) =>
    name === "accept_risks" || (name === "force" && value !== false);
  return Object.fromEntries(Object.entries(body).filter((entry) => !overrides(entry)));
}

export function canRetry({ phase, call }: Pick<RequestDetail, "phase" | "call">): boolean {
  return (phase === "failed" || phase === "cancelled") && call?.complete === true;
}

export function confirmRetry(row: RequestDetail, t: TFunction<"requests">): void {
  const action = originalCall(row);
  if (!action) return;
  const { confirm } = (action.body ?? {}) as { confirm?: unknown };
  const phrase = typeof confirm === "string" ? confirm : "";
  const hard = phrase !== "" || action.method === "DELETE" || ENDINGS.test(action.path);
  openSheet({
    actions: [action],
    title: t("retry.title"),
    text: t("retry.text", { headline: row.headline }),
    facts: row.error_message ? [{ label: t("error"), value: row.error_message }] : [],
    button: t("retry.button"),
    headline: row.headline,
    danger: hard,
    typed: hard ? phrase || (row.object_id ?? undefined) : undefined,
    always: hard,
  });
}
