import { useEffect, useMemo, useState } from "react";
import { choice, text, useUrlState } from "@/app/urlState";
import { type TimeRange, seconds } from "@/graphs/range";
import { boundsOf, type Bounds } from "./slots";

export const SHOWS = ["all", "warnings", "errors"] as const;
export const KINDS = ["all", "osd", "mon", "other"] as const;
export const START: TimeRange = { from: "-7d", until: "now" };

/** `find` is the table's own: the server looks for it in the messages. */
const SEARCH = {
  from: text(START.from),
  until: text(START.until),
  show: choice(SHOWS, "all"),
  kind: choice(KINDS, "all"),
  /** `osd.3`: only its events. */
  object: text(),
  host: text(),
  find: text(),
};

const LEAST = { all: undefined, warnings: "WARNING", errors: "ERROR" } as const;
/** Events about a pool or the cluster's health name no daemon. */
const TYPE = { all: undefined, osd: "osd", mon: "mon", other: "null" } as const;

type Words = Record<string, string | undefined>;

/** The range and filters, from the URL and as API parameters. */
export function useEventState() {
  const [state, set] = useUrlState(SEARCH);
  const { from, until, show, kind, object, host, find } = state;
  const range = useMemo<TimeRange>(() => ({ from, until }), [from, until]);
  const bounds = useBounds(range);
  const filters = useMemo<Words>(() => {
    const [type, ...id] = object.split(".");
    return {
      severity: LEAST[show],
      service_type: object ? type : TYPE[kind],
      service_id: object ? id.join(".") : undefined,
      fqdn: host || undefined,
      message__contains: find || undefined,
    };
  }, [show, kind, object, host, find]);
  const words = useMemo<Words>(
    () => ({ since: iso(bounds.from), until: range.until === "now" ? undefined : iso(bounds.until), ...filters }),
    [bounds, range, filters],
  );
  const choose = (next: TimeRange) => set({ from: next.from, until: next.until }, { push: true });
  return { ...state, set, range, bounds, choose, words };
}

export type EventState = ReturnType<typeof useEventState>;

/** A live range moves one slot at a time, so that nothing is refetched in between. */
function useBounds(range: TimeRange): Bounds {
  const [now, setNow] = useState(seconds);
  useEffect(() => {
    const timer = setInterval(() => setNow(seconds()), 15_000);
    return () => clearInterval(timer);
  }, []);
  const bounds = boundsOf(range, now) ?? boundsOf(START, now)!;
  const { from, until, width } = bounds;
  return useMemo(() => ({ from, until, width }), [from, until, width]);
}

export function iso(time: number): string {
  return new Date(time * 1000).toISOString();
}
