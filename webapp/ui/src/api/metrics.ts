/**
 * Parts of a cluster's metrics: graphs and top lists. Each is its own query with its own errors
 * and age, but simultaneous queries are batched into one API call and refetched together.
 */

import { type QueryKey, queryOptions } from "@tanstack/react-query";
import { api, type Reply, reply } from "./client";
import { keys } from "./keys";
import { ApiProblem } from "./problem";
import { type Data, RETRY } from "./read";

type Batch = Data<"/api/v2/cluster/{fsid}/metrics/batch">;
type Known<T> = T extends { data: infer D } ? NonNullable<D> : never;

export type GraphBody = Known<Batch["graphs"][number]>;
export type TopBody = Known<Batch["lists"][number]>;

export interface GraphSpan {
  from: string;
  until: string;
  /** Of each series, at most. */
  points: number;
}

/** Rows of each list. */
const ROWS = 5;
/** Batching window, in milliseconds. */
const GATHER = 20;
/** The server's limit of parts per API call. */
const MOST = 60;
const MINUTE = 60_000;

type Part = { fsid: string; settle: (batch: Promise<Reply<Batch>>) => void } & (
  | { kind: "graph"; name: string; span: GraphSpan }
  | { kind: "list"; name: string }
);
type PartQuery = Part extends infer P ? (P extends Part ? Omit<P, "settle"> : never) : never;

let waiting: Part[] = [];

function enqueue(part: PartQuery): Promise<Reply<Batch>> {
  return new Promise((settle) => {
    if (waiting.length === 0) setTimeout(send, GATHER);
    waiting.push({ ...part, settle } as Part);
  });
}

function send(): void {
  const parts = waiting;
  waiting = [];
  for (const bundle of bundles(parts)) {
    const names = (kind: "graph" | "list") =>
      [...new Set(bundle.flatMap((part) => (part.kind === kind ? [part.name] : [])))].join(",") || undefined;
    const span = bundle.find((part) => part.kind === "graph")?.span;
    const batch = reply<Batch>(
      api.GET("/api/v2/cluster/{fsid}/metrics/batch", {
        params: {
          path: { fsid: bundle[0]!.fsid },
          query: {
            graphs: names("graph"),
            lists: names("list"),
            limit: ROWS,
            from: span?.from,
            until: span?.until,
            max_points: span?.points,
          },
        },
      }),
    );
    for (const part of bundle) part.settle(batch);
  }
}

/** One API call covers one cluster and one time range. */
export function bundles<P extends { fsid: string; kind: string; span?: GraphSpan }>(parts: readonly P[]): P[][] {
  const found = new Map<string, P[]>();
  const add = (key: string, part: P) => found.set(key, [...(found.get(key) ?? []), part]);
  const spans = new Map<string, string>();
  for (const part of parts) {
    if (!part.span) continue;
    const key = `${part.fsid} ${part.span.from} ${part.span.until} ${part.span.points}`;
    if (!spans.has(part.fsid)) spans.set(part.fsid, key);
    add(key, part);
  }
  // What has no range goes along with any.
  for (const part of parts) if (!part.span) add(spans.get(part.fsid) ?? part.fsid, part);
  return [...found.values()].flatMap((all) =>
    Array.from({ length: Math.ceil(all.length / MOST) }, (_, at) => all.slice(at * MOST, (at + 1) * MOST)),
  );
}

/** This tab's random offset, so that browsers do not all poll on the full minute. */
const PHASE = Math.random();

/** Milliseconds until the next poll; queries with the same `every` poll together. */
export function untilNextPoll(every: number, now = Date.now(), phase = PHASE): number {
  const rest = every - ((now + phase * every) % every);
  // Timers may fire slightly early: do not poll twice in one period.
  return rest < every / 10 ? rest + every : rest;
}

interface Found<T> {
  data: T | null;
  problem: { status: number; code: string; detail: string } | null;
}

function partOf<T>(
  key: QueryKey,
  part: PartQuery,
  find: (batch: Batch) => Found<T> | null | undefined,
  every?: number,
) {
  return queryOptions<Reply<T>>({
    queryKey: key,
    queryFn: async () => {
      const batch = await enqueue(part);
      const found = find(batch.data);
      if (found?.data) return { ...batch, data: found.data };
      const { status = 0, code = "error", detail = "" } = found?.problem ?? {};
      throw new ApiProblem(status, code, detail);
    },
    ...(every === undefined
      ? {}
      : {
          refetchInterval: ({ state: { error } }: { state: { error: Error | null } }) =>
            error instanceof ApiProblem && error.temporary ? RETRY : untilNextPoll(every),
        }),
  });
}

const named = (fsid: string, ...what: unknown[]) => [...keys.resource(fsid, "metrics"), ...what];

export const metrics = {
  /** `every`: polling interval in milliseconds; no polling by default. */
  graph: (fsid: string, graph: string, object: string | null, span: GraphSpan, every?: number) =>
    partOf<GraphBody>(
      named(fsid, "graph", graph, object, span.from, span.until, span.points),
      { kind: "graph", fsid, name: object === null ? graph : `${graph}:${object}`, span },
      ({ graphs }) => graphs.find((one) => one.graph === graph && one.object === object) as Found<GraphBody>,
      every,
    ),
  top: (fsid: string, list: string) =>
    partOf<TopBody>(
      named(fsid, "top", list),
      { kind: "list", fsid, name: list },
      ({ lists }) => lists.find((one) => one.list === list) as Found<TopBody>,
      MINUTE,
    ),
};
