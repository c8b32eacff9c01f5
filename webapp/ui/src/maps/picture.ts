import { type MapTheme, mix, pixel } from "./colors";
import type { Look } from "./look";
import { ROW, type Scene } from "./scene";
import type { Size, View } from "./view";

/** What every kind of map is drawn with. */
export interface Picture {
  context: CanvasRenderingContext2D;
  size: Size;
  /** Pixels of the canvas per CSS pixel. */
  ratio: number;
  view: View;
  look: Look;
  /** 1 for each cell that a filter excludes. */
  dimmed: Uint8Array | null;
  theme: MapTheme;
  text: (cell: number) => string;
  /** The colour that cells lie on. */
  ground: string;
}

/** Cells lie on frames, which stand out a little; a single frame would only be a border. */
export function groundOf(scene: Scene, { background, text }: MapTheme): string {
  const single = scene.kind === "hex" && scene.frames.length === 1;
  return single ? background : mix(background, text, 0.055);
}

export function dimmed(color: string, ground: string): string {
  return mix(color, ground, 0.84);
}

export function inCssPixels({ context, ratio }: Pick<Picture, "context" | "ratio">, draw: () => void): void {
  context.save();
  context.setTransform(ratio, 0, 0, ratio, 0, 0);
  draw();
  context.restore();
}

export const FONT = 'system-ui, "Noto Sans", "Liberation Sans", sans-serif';

/** A hexagon that stands on a corner; `half` is half of its width. */
export function hexagon(path: Path2D | CanvasRenderingContext2D, x: number, y: number, half: number): void {
  const radius = half / ROW;
  path.moveTo(x, y - radius);
  path.lineTo(x + half, y - radius / 2);
  path.lineTo(x + half, y + radius / 2);
  path.lineTo(x, y + radius);
  path.lineTo(x - half, y + radius / 2);
  path.lineTo(x - half, y - radius / 2);
  path.closePath();
}

/** Truncates a text with an ellipsis; empty if too little of it fits. */
export function shorten(text: string, most: number): string {
  if (text.length <= most) return text;
  return most < 3 ? "" : `${text.slice(0, most - 1)}…`;
}

/** Black or white, whichever is read better on a colour. */
export function onColor(color: string): string {
  const value = pixel(color);
  const linear = (part: number) => {
    const one = (part & 255) / 255;
    return one <= 0.04045 ? one / 12.92 : ((one + 0.055) / 1.055) ** 2.4;
  };
  const light = 0.2126 * linear(value) + 0.7152 * linear(value >> 8) + 0.0722 * linear(value >> 16);
  return light > 0.179 ? "#000000" : "#ffffff";
}
