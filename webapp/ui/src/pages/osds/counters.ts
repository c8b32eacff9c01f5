import { queryOptions } from "@tanstack/react-query";
import { api, type Reply, reply } from "@/api/client";
import { keys } from "@/api/keys";
import type { Data } from "@/api/read";

export type Reading = Data<"/api/v2/cluster/{fsid}/osd/{id}/counters">;
export type Counter = Reading["counters"][number];

/** A counter with its change since the previous sample; null if there is none or it was reset. */
export interface CounterView extends Counter {
  /** Seconds (bytes, things) that are added in a second. */
  perSecond: number | null;
  /** Of the measurements of an average; null without any. */
  mean: number | null;
  /** Of those that came since. */
  lately: number | null;
}

export interface Readings {
  now: Reading;
  before: Reading | null;
}

const EVERY = 60_000;

/** The counters of an OSD, and those that were read before: nobody else keeps them. */
export const countersQuery = (fsid: string, id: number) =>
  queryOptions<Reply<Readings>>({
    queryKey: [...keys.resource(fsid, "osd_counters"), id],
    queryFn: async ({ signal, client, queryKey }) => {
      const got = await reply(
        api.GET("/api/v2/cluster/{fsid}/osd/{id}/counters", { params: { path: { fsid, id: String(id) } }, signal }),
      );
      const before = client.getQueryData<Reply<Readings>>(queryKey)?.data.now ?? null;
      return { ...got, data: { now: got.data, before } };
    },
    refetchInterval: EVERY,
  });

/** Seconds between two readings. */
export function apart({ now, before }: Readings): number {
  return before ? (Date.parse(now.at) - Date.parse(before.at)) / 1000 : 0;
}

export function compared(readings: Readings): CounterView[] {
  const seconds = apart(readings);
  const known = new Map(seconds > 0 ? readings.before?.counters.map((one) => [one.id, one]) : []);
  return readings.now.counters.map((one) => ({ ...one, ...change(one, known.get(one.id), seconds) }));
}

function change(one: Counter, former: Counter | undefined, seconds: number): Omit<CounterView, keyof Counter> {
  const mean = one.kind === "average" && one.count ? one.value / one.count : null;
  // A counter that decreased was reset by a daemon restart.
  if (!former || one.kind === "gauge" || one.value < former.value) return { perSecond: null, mean, lately: null };
  if (one.kind === "counter") return { perSecond: (one.value - former.value) / seconds, mean, lately: null };
  const came = (one.count ?? 0) - (former.count ?? 0);
  return { perSecond: null, mean, lately: came > 0 ? (one.value - former.value) / came : null };
}
