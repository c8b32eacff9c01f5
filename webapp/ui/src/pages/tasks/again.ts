import type { TFunction } from "i18next";
import { type Action, send } from "@/api/action";
import type { Data } from "@/api/read";
import { openSheet } from "@/components/sheets";

export type TaskRow = Data<"/api/v2/request/{id}">;

/** Destructive or irreversible calls need the same confirmation as the first time. */
const ENDINGS = /\/command\/(lost|destroy|purge)$/;

/** The API call that created a request, to repeat it; null if it is unknown. */
export function asked({ id, call }: Pick<TaskRow, "id" | "call">): Action | null {
  if (!call) return null;
  const path = `/api/v2/${call.path}`;
  const body = (call.body as unknown) ?? undefined;
  // A new idempotency key: resending after a lost response still creates only one request.
  const key = `${id}-again-${Date.now()}`;
  return {
    method: call.method as Action["method"],
    path,
    body,
    run: () => send(call.method.toLowerCase(), path, body, key),
  };
}

export function canTryAgain({ phase, call }: Pick<TaskRow, "phase" | "call">): boolean {
  return (phase === "failed" || phase === "cancelled") && call?.complete === true;
}

export function askAgain(row: TaskRow, t: TFunction<"tasks">): void {
  const action = asked(row);
  if (!action) return;
  const hard = action.method === "DELETE" || ENDINGS.test(action.path);
  openSheet({
    actions: [action],
    title: t("again.title"),
    text: t("again.text", { headline: row.headline }),
    facts: row.error_message ? [{ label: t("error"), value: row.error_message }] : [],
    button: t("again.button"),
    headline: row.headline,
    danger: hard,
    typed: hard ? (row.object_id ?? undefined) : undefined,
    always: hard,
  });
}
