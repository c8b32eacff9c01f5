import type { Box } from "./scene";

/** Which part of a world is on the screen: the world's point at the left top, and pixels per unit. */
export interface View {
  x: number;
  y: number;
  /** CSS pixels per unit of the world. */
  scale: number;
}

export interface Size {
  width: number;
  height: number;
}

/** A cell is never drawn larger than so many pixels. */
export const LARGEST = 72;
const MARGIN = 8;

/** All of the world, in the middle. */
export function fit(world: Size, screen: Size): View {
  const room = { width: screen.width - 2 * MARGIN, height: screen.height - 2 * MARGIN };
  const scale = Math.max(0.01, Math.min(room.width / world.width, room.height / world.height, LARGEST * 0.6));
  return confined({ x: 0, y: 0, scale }, world, screen);
}

export function toWorld(view: View, x: number, y: number): { x: number; y: number } {
  return { x: view.x + x / view.scale, y: view.y + y / view.scale };
}

export function toScreen(view: View, x: number, y: number): { x: number; y: number } {
  return { x: (x - view.x) * view.scale, y: (y - view.y) * view.scale };
}

/** Enlarge by `factor` around a point of the screen, which stays where it is. */
export function zoomAt(view: View, factor: number, x: number, y: number, world: Size, screen: Size): View {
  const least = fit(world, screen).scale;
  const scale = Math.min(Math.max(view.scale * factor, least), Math.max(LARGEST, least));
  const at = toWorld(view, x, y);
  return confined({ x: at.x - x / scale, y: at.y - y / scale, scale }, world, screen);
}

/** Move the world by pixels. */
export function panBy(view: View, dx: number, dy: number, world: Size, screen: Size): View {
  return confined({ ...view, x: view.x - dx / view.scale, y: view.y - dy / view.scale }, world, screen);
}

/** Move as little as needed for a box to be seen whole. */
export function reveal(view: View, box: Box, world: Size, screen: Size): View {
  const margin = MARGIN / view.scale;
  const seen = { width: screen.width / view.scale, height: screen.height / view.scale };
  const along = (from: number, size: number, start: number, length: number) => {
    if (start - margin < from) return start - margin;
    if (start + length + margin > from + size) return start + length + margin - size;
    return from;
  };
  return confined(
    {
      x: along(view.x, seen.width, box.x, box.width),
      y: along(view.y, seen.height, box.y, box.height),
      scale: view.scale,
    },
    world,
    screen,
  );
}

/** The box as large as the screen allows, in its middle. */
export function zoomTo(box: Box, world: Size, screen: Size): View {
  const inner = fit(box, screen);
  const scale = Math.max(inner.scale, fit(world, screen).scale);
  const view = {
    x: box.x + box.width / 2 - screen.width / scale / 2,
    y: box.y + box.height / 2 - screen.height / scale / 2,
    scale,
  };
  return confined(view, world, screen);
}

/** A world larger than the screen leaves no gap at its edges; a smaller one stands in the middle. */
function confined(view: View, world: Size, screen: Size): View {
  const margin = MARGIN / view.scale;
  const along = (at: number, length: number, seen: number) =>
    length + 2 * margin <= seen ? (length - seen) / 2 : Math.min(Math.max(at, -margin), length + margin - seen);
  return {
    x: along(view.x, world.width, screen.width / view.scale),
    y: along(view.y, world.height, screen.height / view.scale),
    scale: view.scale,
  };
}
