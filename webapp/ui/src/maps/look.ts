/** How cells look: a palette colour, a shape, and whether they are dimmed. */

export const SHAPES = ["full", "hollow", "cross", "hollowCross", "dot"] as const;
export type Shape = (typeof SHAPES)[number];

/** One line of a legend; a cell belongs to exactly one. */
export interface LegendEntry {
  key: string;
  label: string;
  color: string;
  shape: Shape;
  count: number;
}

export interface Look {
  /** CSS colours. */
  palette: readonly string[];
  /** Of each cell, its index in the palette. */
  color: Uint8Array;
  /** Of each cell, its index in SHAPES. */
  shape: Uint8Array;
  /** Of each cell, its index in `legend`. */
  entry: Uint8Array;
  legend: readonly LegendEntry[];
}

export const shapeIndex = (shape: Shape): number => SHAPES.indexOf(shape);

/** Cells that look different now; null when the palettes differ, and with them all cells. */
export function changedCells(before: Look | null, after: Look): number[] | null {
  if (!before || before.color.length !== after.color.length) return null;
  if (before.palette.length !== after.palette.length) return null;
  if (before.palette.some((color, at) => color !== after.palette[at])) return null;
  const changed: number[] = [];
  for (let cell = 0; cell < after.color.length; cell += 1) {
    if (before.color[cell] !== after.color[cell] || before.shape[cell] !== after.shape[cell]) changed.push(cell);
  }
  return changed;
}

/** Limits of classes of equal width with round numbers, that hold all values; ascending. */
export function niceLimits(least: number, most: number, wanted: number): number[] {
  if (!(most > least)) return [least, least === 0 ? 1 : least + Math.abs(least)];
  const rough = (most - least) / wanted;
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = [1, 2, 2.5, 5, 10].map((times) => times * power).find((one) => one >= rough * 0.999)!;
  const start = Math.floor(least / step + 1e-9);
  const end = Math.ceil(most / step - 1e-9);
  return Array.from({ length: end - start + 1 }, (_, at) => Number(((start + at) * step).toPrecision(12)));
}

/** The class in which a value lies; the last class holds its upper limit too. */
export function classOf(value: number, limits: readonly number[]): number {
  let at = 0;
  while (at < limits.length - 2 && value >= limits[at + 1]!) at += 1;
  return at;
}
