/** The timeline's arithmetic: which slots of time there are, and what stands in each. */

import { resolve, type TimeRange } from "@/graphs/range";
import { SEVERITIES, type Severity } from "@/components/eventLook";

/** Seconds that a person reads easily: minutes, hours, days and halves of them. */
const WIDTHS = [
  1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10_800, 21_600, 43_200, 86_400, 172_800, 604_800,
];
const SLOTS = 60;

/** The range to query: seconds since 1970, in whole slots of `width` seconds. */
export interface Bounds {
  from: number;
  until: number;
  width: number;
}

/** How long a slot of a range is. */
export function widthOf(length: number): number {
  return WIDTHS.find((width) => length / width <= SLOTS) ?? Math.ceil(length / SLOTS / 604_800) * 604_800;
}

/** A range in whole slots; null if the URL is invalid. A live range ends with the current slot. */
export function boundsOf(range: TimeRange, now: number): Bounds | null {
  const known = resolve(range, now);
  if (!known) return null;
  const width = widthOf(known.until - known.from);
  return {
    from: Math.floor(known.from / width) * width,
    until: Math.ceil((known.until + (range.until === "now" ? 1 : 0)) / width) * width,
    width,
  };
}

export type Counts = Partial<Record<Severity, number>>;

export interface Slot {
  from: number;
  until: number;
  total: number;
  counts: Counts;
}

/** All slots of a range, also the empty ones, which the server leaves out. */
export function slotsOf(bounds: Bounds, rows: readonly { from: string; severities: Record<string, number> }[]): Slot[] {
  const { from, until, width } = bounds;
  const known = new Map(rows.map(({ from: begin, severities }) => [Date.parse(begin) / 1000, severities as Counts]));
  return Array.from({ length: Math.round((until - from) / width) }, (_, at) => {
    const begin = from + at * width;
    const counts = known.get(begin) ?? {};
    return { from: begin, until: begin + width, total: sum(counts), counts };
  });
}

/** Several slots as one. */
export function together(slots: readonly Slot[]): Slot {
  const counts: Counts = {};
  for (const severity of SEVERITIES) {
    const number = slots.reduce((all, slot) => all + (slot.counts[severity] ?? 0), 0);
    if (number > 0) counts[severity] = number;
  }
  return { from: slots[0]?.from ?? 0, until: slots.at(-1)?.until ?? 0, total: sum(counts), counts };
}

function sum(counts: Counts): number {
  return Object.values(counts).reduce((all, number) => all + number, 0);
}

/** The parts of one bar from below: where each begins and how high it is, of 100. What is there is never too small to be seen. */
export function bar(slot: Slot, most: number): { severity: Severity; from: number; height: number }[] {
  let from = 0;
  return SEVERITIES.flatMap((severity) => {
    const number = slot.counts[severity];
    if (!number) return [];
    const height = Math.max(4, (number / most) * (100 - 4 * SEVERITIES.length));
    const part = { severity, from, height };
    from += height;
    return [part];
  });
}
