/** Colours of the maps: ramps that the colour-blind can read, and those of the page's scheme. */

/** Nine samples of cividis, from small to large; made by Nuñez, Anderton and Renslow for all kinds of sight. */
const CIVIDIS = [
  "#00224e", "#123570", "#3b496c", "#575d6d", "#707173", "#8a8678", "#a59c74", "#c3b369", "#fee838",
] as const; // prettier-ignore

/** What all maps need of a scheme: CSS colours. */
export interface MapTheme {
  dark: boolean;
  forced: boolean;
  background: string;
  text: string;
  line: string;
  accent: string;
  ok: string;
  warn: string;
  err: string;
  quiet: string;
}

type Rgb = readonly [number, number, number];

/** A CSS colour as red, green, blue; `#rgb`, `#rrggbb` and `rgb(…)` are understood, all else is grey. */
export function parseColor(css: string): Rgb {
  const hex = /^#([\da-f]{3}|[\da-f]{6})$/i.exec(css.trim())?.[1];
  if (hex) {
    const full = hex.length === 3 ? [...hex].map((digit) => digit + digit).join("") : hex;
    return [0, 2, 4].map((at) => Number.parseInt(full.slice(at, at + 2), 16)) as unknown as Rgb;
  }
  const numbers = /^rgba?\(([^)]*)\)/
    .exec(css.trim())?.[1]
    ?.split(/[\s,/]+/)
    .map(Number);
  return numbers && numbers.length >= 3 ? [numbers[0]!, numbers[1]!, numbers[2]!] : [128, 128, 128];
}

export function mix(a: string, b: string, share: number): string {
  const [x, y] = [parseColor(a), parseColor(b)];
  return `rgb(${x.map((part, at) => Math.round(part + (y[at]! - part) * share)).join(", ")})`;
}

/** As a pixel of ImageData, seen as a little-endian 32-bit number. */
export function pixel(css: string): number {
  const [r, g, b] = parseColor(css);
  return ((255 << 24) | (b << 16) | (g << 8) | r) >>> 0;
}

/** The ramp at `t` (0 to 1), moved away from the background so that both ends are seen on it. */
export function ramp(t: number, theme: Pick<MapTheme, "dark" | "forced" | "background" | "text">): string {
  const at = Math.min(1, Math.max(0, t));
  if (theme.forced) return mix(theme.background, theme.text, 0.25 + 0.75 * at);
  // The dark end is lost on a dark page, the light end on a light one.
  const place = (theme.dark ? 0.22 + 0.78 * at : 0.9 * at) * (CIVIDIS.length - 1);
  const low = Math.min(CIVIDIS.length - 2, Math.floor(place));
  return mix(CIVIDIS[low]!, CIVIDIS[low + 1]!, place - low);
}

/** Eight categorical colours that the colour-blind can distinguish (after Okabe and Ito). */
const KINDS_LIGHT = ["#0072b2", "#b35900", "#007a5a", "#a3478f", "#3b4cc0", "#7a6a00", "#c0392b", "#555c63"];
const KINDS_DARK = ["#56b4e9", "#e69f00", "#2fc79a", "#dd8fc4", "#8fa3ff", "#e4d64b", "#ff8066", "#b4bcc4"];

export function kindColor(at: number, theme: Pick<MapTheme, "dark" | "forced" | "background" | "text">): string {
  if (theme.forced) return mix(theme.background, theme.text, 1 - (at % 5) * 0.16);
  const colors = theme.dark ? KINDS_DARK : KINDS_LIGHT;
  return colors[at % colors.length]!;
}
