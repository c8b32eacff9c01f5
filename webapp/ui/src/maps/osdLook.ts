import { kindColor, type MapTheme, ramp } from "./colors";
import { classOf, type LegendEntry, type Look, niceLimits, type Shape, shapeIndex } from "./look";

export const OSD_MODES = ["state", "fill", "pgs", "latency", "class"] as const;
export type OsdMode = (typeof OSD_MODES)[number];

/** What the map shows of an OSD; what is not known is null. */
export interface OsdCell {
  id: number;
  up: boolean;
  in: boolean;
  destroyed: boolean;
  /** 0 to 1. */
  fill: number | null;
  pgs: number | null;
  /** Seconds. */
  latency: number | null;
  deviceClass: string | null;
}

export const OSD_STATES = ["up_in", "up_out", "down_in", "down_out", "destroyed"] as const;
export type OsdMapState = (typeof OSD_STATES)[number];

export function osdMapState(osd: Pick<OsdCell, "up" | "in" | "destroyed">): OsdMapState {
  if (osd.destroyed) return "destroyed";
  return `${osd.up ? "up" : "down"}_${osd.in ? "in" : "out"}`;
}

/** In every mode: a cross is down, a hollow cell is out. */
const STATE_SHAPES: Record<OsdMapState, Shape> = {
  up_in: "full",
  up_out: "hollow",
  down_in: "cross",
  down_out: "hollowCross",
  destroyed: "dot",
};

/** Texts of a legend, in the operator's language. */
export interface OsdWords {
  state: (state: OsdMapState) => string;
  value: (mode: "fill" | "pgs" | "latency", value: number) => string;
  range: (from: string, to: string) => string;
  unknown: string;
  noClass: string;
}

/** Classes of a ramp. */
const CLASSES = 6;

export function osdLook(cells: readonly OsdCell[], mode: OsdMode, theme: MapTheme, words: OsdWords): Look {
  const made =
    mode === "state"
      ? byState(theme, words)
      : mode === "class"
        ? byClass(cells, theme, words)
        : byValue(cells, mode, theme, words);
  const entry = new Uint8Array(cells.length);
  const shape = new Uint8Array(cells.length);
  const legend = made.entries.map((one) => ({ ...one, count: 0 }));
  cells.forEach((cell, at) => {
    const index = made.entryOf(cell);
    entry[at] = index;
    shape[at] = shapeIndex(STATE_SHAPES[osdMapState(cell)]);
    legend[index]!.count += 1;
  });
  return { palette: legend.map(({ color }) => color), color: entry, shape, entry, legend };
}

interface Legend {
  entries: Omit<LegendEntry, "count">[];
  entryOf: (cell: OsdCell) => number;
}

function byState(theme: MapTheme, words: OsdWords): Legend {
  const colors: Record<OsdMapState, string> = {
    up_in: theme.forced ? theme.text : theme.dark ? "#3f9fbd" : "#1f7f9c",
    up_out: theme.warn,
    down_in: theme.err,
    down_out: theme.err,
    destroyed: theme.quiet,
  };
  return {
    entries: OSD_STATES.map((state) => ({
      key: state,
      label: words.state(state),
      color: colors[state],
      shape: STATE_SHAPES[state],
    })),
    entryOf: (cell) => OSD_STATES.indexOf(osdMapState(cell)),
  };
}

function byClass(cells: readonly OsdCell[], theme: MapTheme, words: OsdWords): Legend {
  const classes = [...new Set(cells.map((cell) => cell.deviceClass ?? ""))].toSorted();
  return {
    entries: classes.map((name, at) => ({
      key: `class:${name}`,
      label: name || words.noClass,
      color: name ? kindColor(at, theme) : theme.quiet,
      shape: "full",
    })),
    entryOf: (cell) => classes.indexOf(cell.deviceClass ?? ""),
  };
}

function byValue(
  cells: readonly OsdCell[],
  mode: "fill" | "pgs" | "latency",
  theme: MapTheme,
  words: OsdWords,
): Legend {
  let [least, most] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  for (const cell of cells) {
    const value = cell[mode];
    if (value === null) continue;
    least = Math.min(least, value);
    most = Math.max(most, value);
  }
  const limits = least <= most ? niceLimits(least, most, CLASSES) : [];
  const classes = Math.max(0, limits.length - 1);
  const entries: Legend["entries"] = Array.from({ length: classes }, (_, at) => ({
    key: `${mode}:${at}`,
    label: words.range(words.value(mode, limits[at]!), words.value(mode, limits[at + 1]!)),
    color: ramp(classes > 1 ? at / (classes - 1) : 0.5, theme),
    shape: "full",
  }));
  entries.push({ key: `${mode}:unknown`, label: words.unknown, color: theme.line, shape: "full" });
  return {
    entries,
    entryOf: (cell) => {
      const value = cell[mode];
      return value === null ? classes : classOf(value, limits);
    },
  };
}
