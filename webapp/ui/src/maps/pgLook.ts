import type { MapTheme } from "./colors";
import { type Look, type Shape, shapeIndex } from "./look";

/** From best to worst; a PG is as bad as the worst word of its state. */
export const PG_LEVELS = ["clean", "busy", "working", "degraded", "bad", "unknown"] as const;
export type PgLevel = (typeof PG_LEVELS)[number];

const BAD = new Set([
  "down",
  "incomplete",
  "inconsistent",
  "stale",
  "peered",
  "inactive",
  "snaptrim_error",
  "failed_repair",
  "recovery_unfound",
  "backfill_unfound",
  "backfill_toofull",
  "recovery_toofull",
]);
const DEGRADED = new Set(["degraded", "undersized"]);
const WORKING = new Set([
  "recovering",
  "recovery_wait",
  "backfilling",
  "backfill_wait",
  "remapped",
  "peering",
  "activating",
  "creating",
  "repair",
  "wait",
  "laggy",
  "premerge",
]);

/** The level of a state such as `active+undersized+degraded`. */
export function pgLevel(state: string): PgLevel {
  const words = state.split("+");
  if (words.includes("unknown") || state === "") return "unknown";
  // Peered and not active is below min_size, except for the moment before a merge.
  if (words.includes("premerge") && words.includes("clean") && !words.includes("stale")) return "working";
  if (words.some((word) => BAD.has(word)) || !words.some((word) => word === "active" || WORKING.has(word)))
    return "bad";
  if (words.some((word) => DEGRADED.has(word))) return "degraded";
  if (words.some((word) => WORKING.has(word)) || !words.includes("clean")) return "working";
  // Scrubbing and trimming snapshots are daily work of a healthy PG.
  return words.length > 2 ? "busy" : "clean";
}

const PG_SHAPES: Record<PgLevel, Shape> = {
  clean: "full",
  busy: "full",
  working: "dot",
  degraded: "hollow",
  bad: "cross",
  unknown: "hollowCross",
};

export function pgLook(states: readonly string[], theme: MapTheme, word: (level: PgLevel) => string): Look {
  const colors: Record<PgLevel, string> = {
    clean: theme.forced ? theme.text : theme.dark ? "#3f9fbd" : "#1f7f9c",
    busy: theme.dark ? "#8fd0e3" : "#0b4f63",
    working: theme.dark ? "#c9b6ff" : "#6a4bc4",
    degraded: theme.warn,
    bad: theme.err,
    unknown: theme.quiet,
  };
  const levels = new Map<string, number>();
  const entry = new Uint8Array(states.length);
  const shape = new Uint8Array(states.length);
  const legend = PG_LEVELS.map((level) => ({
    key: level,
    label: word(level),
    color: theme.forced ? theme.text : colors[level],
    shape: PG_SHAPES[level],
    count: 0,
  }));
  states.forEach((state, at) => {
    let level = levels.get(state);
    if (level === undefined) {
      level = PG_LEVELS.indexOf(pgLevel(state));
      levels.set(state, level);
    }
    entry[at] = level;
    shape[at] = shapeIndex(legend[level]!.shape);
    legend[level]!.count += 1;
  });
  return { palette: legend.map(({ color }) => color), color: entry, shape, entry, legend };
}
