import { useMutation, useQueryClient } from "@tanstack/react-query";
import type { TFunction } from "i18next";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Action, Outcome } from "@/api/action";
import type { ApiProblem } from "@/api/problem";
import { closeSheet, type Form, type Sheet } from "./sheets";
import { toasts } from "./toasts";

interface What {
  actions: Action[];
  headline: string;
  undo?: Sheet["undo"];
}

export interface Sending {
  mutate: (what: What) => void;
  isPending: boolean;
  error: ApiProblem | null;
  /** Of several calls, how many had been accepted when one was refused. */
  accepted: { done: number; total: number } | null;
}

/** Submits a sheet or form, tracks the resulting requests, and closes it. */
export function useSend(open: Pick<Sheet | Form, "onSent" | "desiredState">): Sending {
  const { t } = useTranslation();
  const client = useQueryClient();
  /** Accepted before another was refused: trying again sends the rest. */
  const [accepted] = useState(() => new Map<Action, Outcome>());
  const { mutate, isPending, error, variables } = useMutation<Outcome[], ApiProblem, What>({
    mutationFn: async ({ actions, headline, undo }) => {
      const fresh: Outcome[] = [];
      try {
        // One after the other: a failure stops the rest.
        for (const one of actions) {
          if (accepted.has(one)) continue;
          fresh.push(await one.run());
          accepted.set(one, fresh.at(-1)!);
        }
      } finally {
        const [done, total] = [fresh.length, actions.length];
        follow(fresh, done < total ? t("toast.part", { headline, done, total }) : headline, undo, t);
      }
      return actions.map((one) => accepted.get(one)!);
    },
    onSuccess: (outcomes, { headline }) => {
      if (outcomes.every(({ unchanged }) => unchanged)) {
        toasts.show({ tone: "plain", text: t("toast.nothing") });
      } else if (!open.onSent && outcomes.every(({ requestId }) => !requestId)) {
        toasts.show(open.desiredState ? { tone: "plain", text: t("toast.submitted", { headline }) } : { tone: "ok", text: t("toast.done", { headline }) });
      }
      closeSheet();
      open.onSent?.(outcomes);
    },
    onSettled: (_outcomes, _error, { actions }) => {
      for (const queryKey of actions.flatMap(({ refresh }) => refresh ?? [])) {
        void client.invalidateQueries({ queryKey });
      }
    },
  });
  const asked = variables?.actions ?? [];
  const done = asked.filter((one) => accepted.has(one)).length;
  return { mutate, isPending, error, accepted: error && done > 0 ? { done, total: asked.length } : null };
}

/** Shows a toast for the accepted calls and tracks their outcome. */
function follow(outcomes: Outcome[], headline: string, undo: Sheet["undo"], t: TFunction<"common">): void {
  const requestIds = outcomes.flatMap(({ requestId }) => requestId ?? []);
  if (requestIds.length === 0) return;
  const back = undo && { label: t("toast.undo"), run: () => void runUndo(undo, t) };
  toasts.show({ tone: "busy", text: t("toast.submitted", { headline }), undo: back }, { headline, requestIds });
}

async function runUndo(
  { action, headline }: NonNullable<Sheet["undo"]>,
  t: TFunction<"common">,
): Promise<void> {
  try {
    follow([await action.run()], headline, undefined, t);
  } catch (error) {
    const detail = error instanceof Error ? error.message : String(error);
    toasts.show({ tone: "bad", text: t("toast.failed", { headline }), detail });
  }
}
