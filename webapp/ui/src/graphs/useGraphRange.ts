import { useCallback, useMemo } from "react";
import { text, useUrlState } from "@/app/urlState";
import { absolute, START, type TimeRange } from "./range";

/**
 * The time range of a page's graphs, stored in the URL. `start` and `compared` are the defaults, from a saved
 * board.
 */
export function useGraphRange(start: TimeRange = START, compared = false) {
  const schema = useMemo(
    () => ({ from: text(start.from), until: text(start.until), compare: text(compared ? "1" : "0"), marks: text("1") }),
    [start.from, start.until, compared],
  );
  const [{ from, until, compare, marks }, set] = useUrlState(schema);
  const range = useMemo<TimeRange>(() => ({ from, until }), [from, until]);
  const choose = useCallback((next: TimeRange) => set(next, { push: true }), [set]);
  const zoom = useCallback((first: number, last: number) => choose(absolute(first, last)), [choose]);
  const reset = useCallback(() => choose({ from: start.from, until: start.until }), [choose, start.from, start.until]);
  return {
    range,
    choose,
    zoom,
    reset,
    compare: compare === "1",
    setCompare: (on: boolean) => set({ compare: on ? "1" : "0" }),
    marks: marks === "1",
    setMarks: (on: boolean) => set({ marks: on ? "1" : "0" }),
  };
}

export type GraphRange = ReturnType<typeof useGraphRange>;
