import { kindColor, type MapTheme } from "@/maps/colors";

/** Dashes distinguish lines where colours do not. */
const DASHES = [[], [8, 4], [2, 3], [10, 3, 2, 3], [5, 2], [1, 4]];
/** So many lines differ by their colour. */
const COLORS = 8;

export function lineColor(at: number, theme: MapTheme): string {
  return kindColor(at, theme);
}

export function lineDash(at: number, theme: MapTheme): number[] {
  return DASHES[(theme.forced ? at : Math.floor(at / COLORS)) % DASHES.length]!;
}
