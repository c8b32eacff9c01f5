import { type Frame, type HexScene, ROW, type Step } from "./scene";

/** Neighbouring cells that belong together: the OSDs of a host, the PGs of a pool. */
export interface CellGroup {
  key: string;
  label: string;
  count: number;
}

/** Around the cells of a group, and between groups; in units of the distance of two cells. */
const PAD = 0.25;
const GAP = 0.4;
/** Room for a label once cells are enlarged; while they are small, the less of it the better. */
const STRIP = 0.85;

interface Block extends Frame {
  columns: number;
  rows: number;
}

interface Shelf {
  y: number;
  height: number;
  /** Blocks `from` to `to - 1` stand on it, from left to right. */
  from: number;
  to: number;
}

/**
 * Place groups of hexagons like words of a text, in lines whose length makes the whole about as
 * wide as the screen is (`aspect`, width by height). Cells are numbered in the order of the groups.
 */
export function hexLayout(groups: readonly CellGroup[], aspect: number): HexScene {
  const shown = groups.filter(({ count }) => count > 0);
  const labelled = shown.length > 1 || (shown[0]?.label ?? "") !== "";
  const strip = labelled ? STRIP : 0;
  const { blocks, shelves, width, height } = bestPacking(shown, aspect, strip);
  const count = shown.reduce((sum, group) => sum + group.count, 0);
  const xs = new Float32Array(count);
  const ys = new Float32Array(count);
  for (const block of blocks) {
    for (let at = 0; at < block.count; at += 1) {
      const row = Math.floor(at / block.columns);
      const column = at % block.columns;
      xs[block.first + at] = block.x + PAD + column + 0.5 + (row % 2) * 0.5;
      ys[block.first + at] = block.y + strip + PAD + (row + 0.5) * ROW + 0.07;
    }
  }

  const blockOf = (cell: number) => {
    let low = 0;
    let high = blocks.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (blocks[middle]!.first <= cell) low = middle;
      else high = middle - 1;
    }
    return low;
  };

  const hit = (x: number, y: number): number => {
    const shelf = shelves.find((one) => y >= one.y && y < one.y + one.height);
    if (!shelf) return -1;
    for (let at = shelf.from; at < shelf.to; at += 1) {
      const block = blocks[at]!;
      if (x >= block.x && x < block.x + block.width) return hitBlock(block, x, y);
    }
    return -1;
  };

  /** Of the rows that may touch the point, the one with the nearest centre. */
  const hitBlock = (block: Block, x: number, y: number): number => {
    const guess = Math.floor((y - block.y - strip - PAD) / ROW);
    let best = -1;
    let nearest = 0.34; // square of the radius of a hexagon's corners, 1/sqrt(3)
    for (let row = Math.max(0, guess - 1); row <= Math.min(block.rows - 1, guess + 1); row += 1) {
      const column = Math.floor(x - block.x - PAD - (row % 2) * 0.5);
      const at = row * block.columns + column;
      if (column < 0 || column >= block.columns || at >= block.count) continue;
      const cell = block.first + at;
      const distance = (xs[cell]! - x) ** 2 + (ys[cell]! - y) ** 2;
      if (distance < nearest) {
        nearest = distance;
        best = cell;
      }
    }
    return best;
  };

  const step = (cell: number, to: Step): number => {
    if (to === "first") return 0;
    if (to === "last") return count - 1;
    if (to === "left") return Math.max(0, cell - 1);
    if (to === "right") return Math.min(count - 1, cell + 1);
    const block = blocks[blockOf(cell)]!;
    const beside = cell + (to === "down" ? block.columns : -block.columns);
    if (beside >= block.first && beside < block.first + block.count) return beside;
    return nearestBeyond(cell, to);
  };

  /** From the edge of a group to the group above or below. */
  const nearestBeyond = (cell: number, to: "up" | "down"): number => {
    const own = blockOf(cell);
    const shelf = shelves.findIndex((one) => own >= one.from && own < one.to);
    const next = shelves[shelf + (to === "down" ? 1 : -1)];
    if (!next) return cell;
    let best = cell;
    let nearest = Number.POSITIVE_INFINITY;
    for (let at = next.from; at < next.to; at += 1) {
      const block = blocks[at]!;
      for (let one = block.first; one < block.first + block.count; one += 1) {
        const distance = Math.abs(xs[one]! - xs[cell]!) + Math.abs(ys[one]! - ys[cell]!);
        if (distance < nearest) {
          nearest = distance;
          best = one;
        }
      }
    }
    return best;
  };

  return {
    kind: "hex",
    width,
    height,
    count,
    xs,
    ys,
    frames: blocks,
    strip,
    hit,
    step,
    box: (cell) => ({ x: xs[cell]! - 0.5, y: ys[cell]! - 0.58, width: 1, height: 1.16 }),
  };
}

interface Packing {
  blocks: Block[];
  shelves: Shelf[];
  width: number;
  height: number;
}

/** The line length for which cells come out largest on a screen of this shape. */
function bestPacking(groups: readonly CellGroup[], aspect: number, strip: number): Packing {
  const area = groups.reduce((sum, { count }) => sum + (Math.sqrt(count) + 1.5) ** 2, 0);
  let best: Packing | undefined;
  let smallest = Number.POSITIVE_INFINITY;
  for (const stretch of [0.7, 0.8, 0.9, 1, 1.1, 1.2, 1.35, 1.5, 1.7, 2]) {
    const packing = pack(groups, Math.max(2, Math.sqrt(area * aspect) * stretch), strip);
    const needed = Math.max(packing.width, packing.height * aspect);
    if (needed < smallest) {
      smallest = needed;
      best = packing;
    }
  }
  return best ?? { blocks: [], shelves: [], width: 1, height: 1 };
}

function pack(groups: readonly CellGroup[], line: number, strip: number): Packing {
  const blocks: Block[] = [];
  const shelves: Shelf[] = [];
  let [x, y, tallest, from, first, width] = [0, 0, 0, 0, 0, 0];
  const close = () => {
    shelves.push({ y, height: tallest, from, to: blocks.length });
    y += tallest + GAP;
    [x, tallest, from] = [0, 0, blocks.length];
  };
  for (const { key, label, count } of groups) {
    const columns = columnsOf(count, groups.length === 1 ? line : Math.sqrt(count) * 1.25, line);
    const rows = Math.ceil(count / columns);
    const size = { width: columns + (rows > 1 ? 0.5 : 0) + 2 * PAD, height: strip + rows * ROW + 0.15 + 2 * PAD };
    if (x > 0 && x + size.width > line) close();
    blocks.push({ key, label, first, count, columns, rows, x, y, ...size });
    first += count;
    x += size.width + GAP;
    width = Math.max(width, x - GAP);
    tallest = Math.max(tallest, size.height);
  }
  if (blocks.length > from) close();
  return { blocks, shelves, width: Math.max(width, 1), height: Math.max(y - GAP, 1) };
}

function columnsOf(count: number, wanted: number, line: number): number {
  const most = Math.max(1, Math.floor(line - 2 * PAD - 0.5));
  return Math.max(1, Math.min(count, most, Math.round(wanted)));
}
