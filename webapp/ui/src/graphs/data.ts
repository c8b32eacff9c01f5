/** Converts the metrics API's series into uPlot's columns. */

export interface GraphLine {
  legend: string;
  /** Time of the first value, seconds since 1970. */
  start: number;
  /** Seconds between two values. */
  step: number;
  /** null: there is no point. */
  values: readonly (number | null)[];
}

export interface GraphData {
  unit: string;
  kind: "line" | "stacked";
  from: number;
  until: number;
  /** `late`: the newest point is old; `no_data`: there is none. */
  state: "ok" | "late" | "no_data";
  message: string;
  /** There is no data, because the host has no agent. */
  needs_agent?: boolean;
  /** A cap for the connection's key that would do as well. */
  needs_cap?: string | null;
  series: readonly GraphLine[];
}

/** `undefined`: the series has no value at that time, because its points lie at other times. */
type Column = (number | null | undefined)[];

export interface Columns {
  times: number[];
  /** As they are. */
  values: Column[];
  /** As they are drawn: on top of each other when stacked. */
  drawn: Column[];
  /** Of each series, points between two gaps, which no line would show. */
  lonely: number[][];
}

export function columnsOf(lines: readonly GraphLine[], stacked: boolean): Columns {
  const times = timesOf(lines);
  const values = lines.map((line) => columnOf(line, times));
  // Sums make sense only of values of the same moments.
  const drawn = stacked && sameTimes(lines) ? stack(values) : values;
  return { times, values, drawn, lonely: drawn.map(lonelyPoints) };
}

function sameTimes(lines: readonly GraphLine[]): boolean {
  const [first] = lines;
  return lines.every(
    (line) => line.start === first!.start && line.step === first!.step && line.values.length === first!.values.length,
  );
}

function timesOf(lines: readonly GraphLine[]): number[] {
  if (!lines.length) return [];
  if (sameTimes(lines)) return lines[0]!.values.map((_, at) => lines[0]!.start + at * lines[0]!.step);
  const all = new Set<number>();
  for (const { start, step, values } of lines) {
    for (let at = 0; at < values.length; at += 1) all.add(start + at * step);
  }
  return [...all].toSorted((a, b) => a - b);
}

function columnOf({ start, step, values }: GraphLine, times: readonly number[]): Column {
  return times.map((time) => {
    const at = (time - start) / step;
    // Before the first and after the last point there is nothing to join.
    if (at < 0 || at > values.length - 1) return null;
    return Number.isInteger(at) ? values[at]! : undefined;
  });
}

function stack(values: readonly Column[]): Column[] {
  const sums: (number | null)[] = values[0]?.map(() => null) ?? [];
  return values.map((column) =>
    column.map((value, at) => {
      if (typeof value !== "number") return null;
      sums[at] = (sums[at] ?? 0) + value;
      return sums[at];
    }),
  );
}

function lonelyPoints(column: Column): number[] {
  const found: number[] = [];
  // Times of other series lie between a series' own points.
  const known = column.flatMap((value, at) => (value === undefined ? [] : [at]));
  known.forEach((at, place) => {
    const isGap = (neighbour: number | undefined) => neighbour === undefined || column[neighbour] === null;
    if (column[at] !== null && isGap(known[place - 1]) && isGap(known[place + 1])) found.push(at);
  });
  return found;
}

/** Seconds: a graph is never shorter. */
const SHORTEST = 600;

/** Where a drawing begins: young data are not squeezed into the last pixels of a long range. */
export function drawnFrom({ times, values }: Columns, from: number, until: number): number {
  const first = times.find((_, at) => values.some((column) => typeof column[at] === "number"));
  if (first === undefined || until - first > (until - from) / 4) return from;
  return Math.max(from, Math.min(first, until - SHORTEST));
}

/** Where it ends: the newest point may be stamped a little later, and the value axis must include it. */
export function drawnUntil({ times, values }: Columns, until: number): number {
  const last = times.findLast((_, at) => values.some((column) => typeof column[at] === "number"));
  return Math.max(until, last ?? until);
}

/** Another period's series, moved to where this period's are. */
export function moved(lines: readonly GraphLine[], seconds: number): GraphLine[] {
  return lines.map((line) => ({ ...line, start: line.start + seconds }));
}

export interface Numbers {
  last: number | null;
  min: number | null;
  mean: number | null;
  max: number | null;
}

export function numbersOf(values: readonly (number | null | undefined)[]): Numbers {
  let [min, max, sum, count] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, 0, 0];
  let last: number | null = null;
  for (const value of values) {
    if (typeof value !== "number") continue;
    last = value;
    min = Math.min(min, value);
    max = Math.max(max, value);
    sum += value;
    count += 1;
  }
  return count ? { last, min, mean: sum / count, max } : { last: null, min: null, mean: null, max: null };
}
