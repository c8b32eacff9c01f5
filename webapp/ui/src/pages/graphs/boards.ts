import { type Action, action } from "@/api/action";
import { type Data, read } from "@/api/read";
import type { Catalogue, CatalogueGraph } from "@/graphs/queries";

export type Board = Data<"/api/v2/metrics/board">[number];
export type BoardGraph = Board["graphs"][number];

const BOARDS = ["metrics-boards"] as const;

export const boardQuery = () => read("/api/v2/metrics/board", { key: BOARDS });

export interface BoardInput {
  name: string;
  shared: boolean;
  graphs: { graph: string; object: string | null }[];
  from: string;
  until: string;
  compare: boolean;
  variables: Record<string, string>;
}

export function createBoard(input: BoardInput): Action {
  return action("post", "/api/v2/metrics/board", { body: input, refresh: [BOARDS] });
}

export function changeBoard(id: number, input: Partial<BoardInput>): Action {
  return action("patch", "/api/v2/metrics/board/{id}", { params: { id }, body: input, refresh: [BOARDS] });
}

export function deleteBoard(id: number): Action {
  return action("delete", "/api/v2/metrics/board/{id}", { params: { id }, refresh: [BOARDS] });
}

/** Scopes that have a built-in board; those with objects need one selected. */
export const SCOPES = ["cluster", "pool", "osd", "host", "mon", "mds", "calamari"] as const;
export type Scope = (typeof SCOPES)[number];

export interface Choice {
  value: string;
  label: string;
}

/** What a scope's variable can be. */
export function objectsOf(catalogue: Catalogue, scope: Scope): Choice[] {
  const { objects } = catalogue;
  switch (scope) {
    case "pool":
      return objects.pool.map(({ id, name }) => ({ value: String(id), label: name }));
    case "osd":
      return objects.osd.map((id) => ({ value: String(id), label: `osd.${id}` }));
    case "host":
      return objects.host.map((name) => ({ value: name, label: name }));
    case "mon":
      return objects.mon.map((name) => ({ value: name, label: `mon.${name}` }));
    case "mds":
      return objects.mds.map((name) => ({ value: name, label: `mds.${name}` }));
    default:
      return [];
  }
}

/** The variables that graphs need, in the order of the scopes. */
export function scopesOf(graphs: readonly CatalogueGraph[]): Scope[] {
  const used = new Set<string>(graphs.map(({ scope }) => scope));
  return SCOPES.filter((scope) => used.has(scope) && scope !== "cluster" && scope !== "calamari");
}

/** The chosen object, if there is one of that name, or the first. */
export function chosen(choices: readonly Choice[], wanted: string | undefined): Choice | undefined {
  return choices.find(({ value }) => value === wanted) ?? choices[0];
}
