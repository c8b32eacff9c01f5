/** The time range that all graphs of a page share, in the format of the URL and the API. */

export interface TimeRange {
  /** `-24h`, or seconds since 1970. */
  from: string;
  /** `now`, or seconds since 1970. */
  until: string;
}

/** What is offered, by its name in the catalogue of texts. */
export const PRESETS = ["-1h", "-6h", "-24h", "-3d", "-7d", "-30d", "-365d"] as const;
export const START: TimeRange = { from: "-24h", until: "now" };

const UNITS: Record<string, number> = { s: 1, min: 60, h: 3600, d: 86_400, w: 604_800, mon: 2_592_000, y: 31_536_000 };

/** Seconds since 1970 of both ends; null when the text is none of ours. */
export function resolve(range: TimeRange, now: number): { from: number; until: number } | null {
  const until = moment(range.until, now);
  const from = moment(range.from, now);
  return from === null || until === null || from >= until ? null : { from, until };
}

function moment(text: string, now: number): number | null {
  if (text === "now") return now;
  const relative = /^-(\d{1,9})(s|min|h|d|w|mon|y)$/.exec(text);
  if (relative) return now - Number(relative[1]) * UNITS[relative[2]!]!;
  return /^\d{1,10}$/.test(text) ? Number(text) : null;
}

/** Whether the range goes on with the clock. */
export function isLive(range: TimeRange): boolean {
  return range.until === "now";
}

/** The period of the same length before. Where the range goes on with the clock, so does that. */
export function previous(range: TimeRange, now: number): TimeRange | null {
  const known = resolve(range, now);
  if (!known) return null;
  const length = known.until - known.from;
  if (isLive(range)) return { from: `-${2 * length}s`, until: `-${length}s` };
  return { from: String(known.from - length), until: String(known.from) };
}

/** What was marked with the pointer; at least ten seconds, or there is nothing to see. */
export function absolute(from: number, until: number): TimeRange {
  const start = Math.floor(from);
  return { from: String(start), until: String(Math.max(start + 10, Math.ceil(until))) };
}

/** Half a length earlier (-1) or later (1); what would end in the future ends now. */
export function shifted(range: TimeRange, now: number, sign: -1 | 1): TimeRange {
  const known = resolve(range, now);
  if (!known) return START;
  const by = ((known.until - known.from) / 2) * sign;
  const over = Math.max(0, known.until + by - now);
  return absolute(known.from + by - over, known.until + by - over);
}

/** Twice the length, with the same middle as far as the future allows. */
export function widened(range: TimeRange, now: number): TimeRange {
  const known = resolve(range, now);
  if (!known) return START;
  const half = (known.until - known.from) / 2;
  const until = Math.min(now, known.until + half);
  return absolute(until - 4 * half, until);
}

/** Now, in seconds since 1970. */
export function seconds(): number {
  return Math.floor(Date.now() / 1000);
}
