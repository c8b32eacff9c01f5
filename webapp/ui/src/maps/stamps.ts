import type { Shape } from "./look";

/**
 * A small hexagon as rows of pixels: triples of (row below the centre, first column, column after
 * the last). Setting pixels of a plain array is by far the fastest way to draw ten thousand of them
 * without a graphics card.
 */
export type Stamp = Int16Array;

/** Below this size (pixels) shapes are indistinguishable. */
const SMALLEST_SHAPE = 4;

/** `pitch`: pixels from one cell to the next. */
export function makeStamp(pitch: number, wanted: Shape): Stamp {
  const shape = pitch < SMALLEST_SHAPE ? "full" : wanted;
  const half = Math.max(0.5, pitch * 0.45);
  const radius = (half * 2) / Math.sqrt(3);
  const inHexagon = (x: number, y: number, size: number) => {
    const [a, b] = [Math.abs(x), Math.abs(y)];
    return a <= half * size && b <= radius * size - (a / half) * (radius / 2);
  };
  const ring = Math.max(1.1, half * 0.34);
  const onRing = (x: number, y: number) => inHexagon(x, y, 1) && !inHexagon(x, y, Math.max(0.2, 1 - ring / half));
  const arm = Math.max(0.55, half * 0.17);
  const onCross = (x: number, y: number) => Math.abs(Math.abs(x) - Math.abs(y)) <= arm * 1.42;
  const inside: Record<Shape, (x: number, y: number) => boolean> = {
    full: (x, y) => inHexagon(x, y, 1),
    hollow: onRing,
    cross: (x, y) => inHexagon(x, y, 1) && !(onCross(x, y) && inHexagon(x, y, 0.86)),
    hollowCross: (x, y) => onRing(x, y) || (inHexagon(x, y, 1) && onCross(x, y)),
    dot: (x, y) => Math.hypot(x, y) <= half * 0.55,
  };
  const spans: number[] = [];
  const reach = Math.ceil(radius) + 1;
  for (let y = -reach; y <= reach; y += 1) {
    let from: number | null = null;
    for (let x = -reach; x <= reach + 1; x += 1) {
      const drawn = x <= reach && inside[shape](x, y);
      if (drawn && from === null) from = x;
      if (!drawn && from !== null) {
        spans.push(y, from, x);
        from = null;
      }
    }
  }
  return Int16Array.from(spans);
}

/** Set the stamp's pixels around a point; what lies outside of the picture is left out. */
export function stampAt(
  pixels: Uint32Array,
  width: number,
  height: number,
  stamp: Stamp,
  x: number,
  y: number,
  color: number,
): void {
  for (let at = 0; at < stamp.length; at += 3) {
    const row = y + stamp[at]!;
    if (row < 0 || row >= height) continue;
    const from = Math.max(0, x + stamp[at + 1]!);
    const to = Math.min(width, x + stamp[at + 2]!);
    for (let pixel = row * width + from, end = row * width + to; pixel < end; pixel += 1) {
      pixels[pixel] = color;
    }
  }
}
