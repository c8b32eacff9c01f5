import type { Action } from "./action";
import type { Risk } from "./types";

export const riskKey = ({ accept }: Risk) => accept.join("\n");

/** Each risk once. One that has grown since an earlier check replaces its earlier form. */
export function distinct(risks: readonly Risk[]): Risk[] {
  const unique = [...new Map(risks.map((risk) => [riskKey(risk), risk])).values()];
  const covers = (wider: Risk, risk: Risk) =>
    wider !== risk && risk.accept.every((entry) => wider.accept.includes(entry));
  return unique.filter((risk) => !unique.some((other) => covers(other, risk)));
}

/** The last action may be risky; those before it prepare it, or do the same to other objects. A DELETE has no body. */
export function canAccept(actions: readonly Action[]): boolean {
  const last = actions.at(-1);
  return last !== undefined && last.method !== "DELETE" && !last.parts && !Array.isArray(last.body);
}

/** The actions with exactly these risks accepted: the same risk about another object still refuses. */
export function accepting(actions: readonly Action[], risks: readonly Risk[]): Action[] {
  const last = actions.at(-1);
  if (!last || risks.length === 0) return [...actions];
  return actions.map((action) => (action === last || isSameUpdate(action, last) ? withRisks(action, risks) : action));
}

/** Whether both actions update objects of one resource, such as the OSDs of a host. */
function isSameUpdate(first: Action, second: Action): boolean {
  const listOf = ({ path }: Action) => path.slice(0, path.lastIndexOf("/"));
  return first.method === "PATCH" && second.method === "PATCH" && listOf(first) === listOf(second);
}

function withRisks(action: Action, risks: readonly Risk[]): Action {
  const given = (action.body ?? {}) as { accept_risks?: string[] };
  const entries = new Set([...(given.accept_risks ?? []), ...risks.flatMap(({ accept }) => accept)]);
  const body = { ...given, accept_risks: [...entries] };
  return { ...action, body, run: (ifMatch) => action.run(ifMatch, body) };
}
