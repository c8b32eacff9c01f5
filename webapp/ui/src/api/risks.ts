/** What the server demands of a call before it goes on, and the call with those demands met. */

import type { Action } from "./action";
import { ApiProblem, risksOf } from "./problem";
import type { Risk } from "./types";

export interface Demands {
  risks: readonly Risk[];
  /** The sentence that a deletion needs as its `confirm`. */
  phrase?: string;
}

/** Returns what identifies a tick. It has the wording, so a risk that reads differently has to be accepted again. */
export const tickOf = ({ accept, detail }: Risk) => [...accept, detail].join("\n");

/** Each risk once. One that has grown since an earlier check replaces its earlier form. */
export function distinct(risks: readonly Risk[]): Risk[] {
  const unique = [...new Map(risks.map((risk) => [risk.accept.join("\n"), risk])).values()];
  const covers = (wider: Risk, risk: Risk) =>
    wider !== risk && risk.accept.every((entry) => wider.accept.includes(entry));
  return unique.filter((risk) => !unique.some((other) => covers(other, risk)));
}

function phraseOf(error: unknown): string | undefined {
  if (!(error instanceof ApiProblem) || error.code !== "confirmation_required") return undefined;
  return /confirm with: (.+)$/.exec(error.detail)?.[1];
}

/** Returns whether the call can go on once a person has accepted or typed something. */
export function isDemand(error: unknown): boolean {
  return risksOf(error).length > 0 || phraseOf(error) !== undefined;
}

/** Adds up refusals, the oldest first, because each lists only what its call had not accepted. */
export function demandsOf(refusals: readonly unknown[], known: Demands = { risks: [] }): Demands {
  return {
    risks: distinct([...known.risks, ...refusals.flatMap(risksOf)]),
    phrase: refusals.flatMap((refusal) => phraseOf(refusal) ?? []).at(-1) ?? known.phrase,
  };
}

/** Returns the action with exactly these risks accepted: the same risk about another object still refuses. */
export function accepting(action: Action, { risks, phrase }: Demands): Action {
  if (risks.length === 0 && phrase === undefined) return action;
  const add = (given: { accept_risks?: string[] } = {}) => {
    const entries = new Set([...(given.accept_risks ?? []), ...risks.flatMap(({ accept }) => accept)]);
    return { ...given, ...(entries.size > 0 && { accept_risks: [...entries] }), ...(phrase && { confirm: phrase }) };
  };
  const body = Array.isArray(action.body) ? action.body.map(add) : add(action.body ?? undefined);
  return { ...action, body, run: (ifMatch) => action.run(ifMatch, body) };
}
