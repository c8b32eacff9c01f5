import { keepPreviousData, queryOptions, type UseQueryResult } from "@tanstack/react-query";
import { api, type Reply, reply, wholeList } from "@/api/client";
import { keys } from "@/api/keys";
import { catchUp, type Data, read, readResource, type Row } from "@/api/read";

export type PgRow = Row<"/api/v2/cluster/{fsid}/pg">;
export type PgStatesRow = Row<"/api/v2/cluster/{fsid}/pg_states">;

export type PgDetail = Data<"/api/v2/cluster/{fsid}/pg/{id}">;
/** For the cards of one group's page. */
export type PgQuery = Pick<UseQueryResult<Reply<PgDetail>>, "data" | "error" | "isPending" | "refetch">;

interface Behind {
  state: { data: Reply<unknown> | undefined; error: Error | null };
}

/** PGs that the manager has not reported yet appear without a stream message; ms. */
const AGAIN = 15_000;

function someUnknown(pools: PgStatesRow[] | undefined): boolean {
  return (pools ?? []).some(({ states }) => states.includes("unknown"));
}

export const pgQueries = {
  /** The states of all placement groups, or (`pool`: an id) of one pool's. */
  states: (fsid: string, pool: string) =>
    queryOptions<Reply<PgStatesRow[]>>({
      queryKey: [...keys.resource(fsid, "pg_states"), pool],
      queryFn: async ({ signal }) => {
        if (pool === "")
          return wholeList(api.GET("/api/v2/cluster/{fsid}/pg_states", { params: { path: { fsid } }, signal }));
        const path = { fsid, id: pool };
        const one = await reply(api.GET("/api/v2/cluster/{fsid}/pg_states/{id}", { params: { path }, signal }));
        return { ...one, data: [one.data] };
      },
      placeholderData: keepPreviousData,
      refetchInterval: ({ state }) => catchUp(state.data, state.error) || (someUnknown(state.data?.data) && AGAIN),
    }),

  one: (fsid: string, id: string) => ({
    ...read("/api/v2/cluster/{fsid}/pg/{id}", { params: { fsid, id }, key: [...keys.resource(fsid, "pg"), "one", id] }),
    refetchInterval: ({ state }: Behind) => catchUp(state.data, state.error),
  }),

  commands: (fsid: string, id: string) =>
    read("/api/v2/cluster/{fsid}/pg/{id}/command", {
      params: { fsid, id },
      key: [...keys.resource(fsid, "pg"), "commands", id],
    }),

  /** Only their ids: to make them stand out on the map. */
  ids: (fsid: string, words: Record<string, string | undefined>) => ({
    ...readResource(fsid, "pg", {
      query: { ...words, fields: "id" },
      key: [...keys.resource(fsid, "pg"), "ids", words],
    }),
    refetchInterval: ({ state }: Behind) => catchUp(state.data, state.error),
  }),
};

/** All placement groups in the order of the map: by pool, then by number. */
export interface PgCells {
  pools: readonly { id: number; name: string; first: number; count: number }[];
  states: readonly string[];
}

/** Unfold the runs of `pg_states`. */
export function pgCells(rows: readonly PgStatesRow[]): PgCells {
  const states: string[] = [];
  const pools = rows.map((row) => {
    const first = states.length;
    for (const [index, count] of row.runs) {
      const state = row.states[index!] ?? "";
      for (let at = 0; at < count!; at += 1) states.push(state);
    }
    return { id: row.id, name: row.name, first, count: states.length - first };
  });
  return { pools, states };
}

export function poolOf(cells: PgCells, cell: number): PgCells["pools"][number] | undefined {
  return cells.pools.findLast(({ first }) => first <= cell);
}

/** The id of a cell's placement group, such as `1.2f`. */
export function pgidOf(cells: PgCells, cell: number): string {
  const pool = poolOf(cells, cell);
  return pool ? `${pool.id}.${(cell - pool.first).toString(16)}` : "";
}

/** The cell of a placement group; -1 when it is not on the map. */
export function cellOf(cells: PgCells, pgid: string): number {
  const [id, number] = pgid.split(".");
  const pool = cells.pools.find((one) => String(one.id) === id);
  const at = Number.parseInt(number ?? "", 16);
  return pool && at < pool.count ? pool.first + at : -1;
}

/** How many placement groups have each word in their state. */
export function wordCounts(states: readonly string[]): Map<string, number> {
  const whole = new Map<string, number>();
  for (const state of states) whole.set(state, (whole.get(state) ?? 0) + 1);
  const words = new Map<string, number>();
  for (const [state, count] of whole) {
    for (const word of state.split("+")) words.set(word, (words.get(word) ?? 0) + count);
  }
  return words;
}
