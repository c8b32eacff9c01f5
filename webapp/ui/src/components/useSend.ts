import { useDebouncedValue } from "@mantine/hooks";
import { type QueryClient, useMutation, useQueryClient } from "@tanstack/react-query";
import type { TFunction } from "i18next";
import { useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Action, Outcome } from "@/api/action";
import type { ApiProblem } from "@/api/problem";
import { isDemand } from "@/api/risks";
import { objectsOf, Outdated, Seen } from "@/api/seen";
import { idOf, mayShow, repliesOf } from "@/api/shown";
import { closeSheet, type Form, openSheet, type Sheet } from "./sheets";
import { toasts } from "./toasts";

/** So many objects are read when a dialog opens; each of the others right before its call. */
const READ_AHEAD = 10;
/** A name that is being typed may be a part of the path; ms. */
const TYPING = 500;
/** How long "Done" waits for the page to show the change; ms. */
const CATCH_UP = 3000;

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
  /** An object is not as the operator saw it; nothing can be sent meanwhile. */
  outdated: Outdated | null;
  /** Goes on with its present state; absent where that would change what the dialog means. */
  accept?: () => void;
}

/** Submits a sheet or form, tracks the resulting requests, and closes it. */
export function useSend(open: Sheet | Form, seen: Seen, planned: readonly Action[]): Sending {
  const { t } = useTranslation();
  const client = useQueryClient();
  /** Accepted before another was refused: trying again sends the rest. By position, as a ticked risk makes new actions. */
  const [accepted] = useState(() => new Map<number, Outcome>());
  const [found, setOutdated] = useOutdated(seen, planned);
  const [read, setRead] = useState<Outdated[]>([]);
  const allowed = (one: Outdated) => one.allows(planned, open.kind === "form" ? open.fields : []);
  // The form still has the former values, so a later edit of a field that has changed is held back again.
  const outdated = found ?? read.find((one) => !allowed(one)) ?? null;
  const { mutate, reset, isPending, error, variables } = useMutation<Outcome[], ApiProblem, What>({
    mutationFn: async ({ actions, headline, undo }) => {
      const fresh: Outcome[] = [];
      try {
        // One after the other: a failure stops the rest.
        for (const [position, action] of actions.entries()) {
          if (accepted.has(position)) continue;
          fresh.push(await seen.run(action));
          accepted.set(position, fresh.at(-1)!);
        }
      } finally {
        const [done, total] = [fresh.length, actions.length];
        follow(
          fresh,
          { actions, headline: done < total ? t("toast.part", { headline, done, total }) : headline, undo },
          client,
          t,
        );
      }
      return [...accepted.values()];
    },
    onSuccess: (outcomes, { headline }) => {
      if (outcomes.every(({ unchanged }) => unchanged)) {
        toasts.show({ tone: "plain", text: t("toast.nothing") });
      } else if (!open.onSent && outcomes.every(({ requestId }) => !requestId)) {
        toasts.show(
          open.desiredState
            ? { tone: "plain", text: t("toast.submitted", { headline }) }
            : { tone: "ok", text: t("toast.done", { headline }) },
        );
      }
      closeSheet();
      open.onSent?.(outcomes);
    },
    onError: (problem) => setOutdated(problem instanceof Outdated ? problem : null),
    onSettled: (_outcomes, _error, { actions }) => {
      for (const queryKey of actions.flatMap(({ refresh }) => refresh ?? [])) {
        void client.invalidateQueries({ queryKey });
      }
    },
  });
  const asked = variables?.actions ?? [];
  const done = accepted.size;
  const accept = () => {
    seen.accept(outdated!);
    setRead([...read, outdated!]);
    setOutdated(null);
    reset();
    for (const key of ["checks", "commands"]) void client.resetQueries({ queryKey: [key] });
  };
  return {
    mutate,
    isPending,
    error: error instanceof Outdated ? null : error,
    accepted: error && done > 0 ? { done, total: asked.length } : null,
    outdated,
    accept: outdated && allowed(outdated) ? accept : undefined,
  };
}

/** Tells at once if the page was out of date, and refreshes it for the next dialog. */
function useOutdated(seen: Seen, planned: readonly Action[]) {
  const client = useQueryClient();
  const [outdated, setOutdated] = useState<Outdated | null>(null);
  const [objects] = useDebouncedValue(objectsOf(planned).slice(0, READ_AHEAD).join(" "), TYPING);
  useEffect(() => {
    for (const object of objects.split(" ").filter(Boolean)) {
      // Sending reads again, and shows any other error.
      seen.stateOf(object).catch((error: unknown) => error instanceof Outdated && setOutdated(error));
    }
  }, [seen, objects]);
  useEffect(() => {
    if (outdated) void showAgain(client, [outdated.object]);
  }, [client, outdated]);
  return [outdated, setOutdated] as const;
}

export function showAgain(client: QueryClient, objects: string[]): Promise<void> {
  return client.invalidateQueries({
    predicate: (query) => repliesOf(query).some((reply) => objects.some((object) => mayShow(reply, object))),
  });
}

/** Shows a toast for the accepted calls and tracks their outcome. */
function follow(
  outcomes: Outcome[],
  { actions, headline, undo }: What,
  client: QueryClient,
  t: TFunction<"common">,
): void {
  const requestIds = outcomes.flatMap(({ requestId }) => requestId ?? []);
  if (requestIds.length === 0) return;
  // An undo applies to the state that the change has left, and so does the next dialog.
  const left = new Seen();
  const settle = () => {
    const reads = [
      showAgain(client, objectsOf(actions)),
      ...objectsOf(undo ? [undo.action] : []).map((object) => left.stateOf(object)),
    ];
    return Promise.race([Promise.allSettled(reads), new Promise((resolve) => setTimeout(resolve, CATCH_UP))]);
  };
  const back = undo && { label: t("toast.undo"), run: () => void runUndo(undo, left, client, t) };
  toasts.show({ tone: "busy", text: t("toast.submitted", { headline }), undo: back }, { headline, requestIds, settle });
}

/** Sends the undo at once. If the server names a risk, a sheet shows it, and sends what is left. */
async function runUndo(
  { action, headline }: NonNullable<Sheet["undo"]>,
  seen: Seen,
  client: QueryClient,
  t: TFunction<"common">,
): Promise<void> {
  const actions = [...(action.parts ?? [action])];
  const outcomes: Outcome[] = [];
  try {
    for (const one of actions) outcomes.push(await seen.run(one));
  } catch (refusal) {
    if (isDemand(refusal)) {
      const [title, text] = [t("undo.title"), t("undo.text", { headline })];
      openSheet({ title, text, button: t("toast.undo"), headline, actions: actions.slice(outcomes.length), refusal });
    } else toasts.show({ tone: "bad", text: t("toast.failed", { headline }), detail: refusalText(refusal, t) });
  }
  const [done, total] = [outcomes.length, actions.length];
  follow(
    outcomes,
    { actions, headline: done < total ? t("toast.part", { headline, done, total }) : headline },
    client,
    t,
  );
}

/** Why a call that was sent without a dialog of its own was refused. */
export function refusalText(error: unknown, t: TFunction<"common">): string {
  if (!(error instanceof Outdated)) return error instanceof Error ? error.message : String(error);
  return error.present
    ? t("outdated.since", { fields: error.changes.map(({ field }) => field).join(", ") })
    : t("outdated.gone", { name: idOf(error.object) });
}
