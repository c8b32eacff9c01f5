import type { IcicleScene, Step } from "./scene";

/** A node of a tree with sizes; what has children is as large as they are together. */
export interface IcicleNode {
  key: string;
  label: string;
  /** Of a leaf: its share of the width. */
  size: number;
  children?: readonly IcicleNode[];
}

export interface IcicleLayout {
  scene: IcicleScene;
  /** The node of each cell; cells stand in the order of a walk through the tree, parents first. */
  nodes: readonly IcicleNode[];
  parents: Int32Array;
}

/** Narrower than this (CSS pixels) a node is not seen, and neither are its children. */
const LEAST = 0.25;

/**
 * Rows of boxes, one row a level of the tree: a box stands below its parent and is as wide as its
 * share. `width` and `height` are those of the screen.
 */
export function icicleLayout(roots: readonly IcicleNode[], width: number, height: number): IcicleLayout {
  const sizes = new Map<IcicleNode, number>();
  const levels = Math.max(1, ...roots.map((root) => measure(root, sizes)));
  const row = height / levels;
  const nodes: IcicleNode[] = [];
  const parents: number[] = [];
  const depths: number[] = [];
  const edges: number[] = [];

  const place = (node: IcicleNode, parent: number, depth: number, x: number, span: number) => {
    if (span < LEAST) return;
    const at = nodes.push(node) - 1;
    parents.push(parent);
    depths.push(depth);
    edges.push(x, depth * row, span, row);
    const whole = sizes.get(node)!;
    let left = x;
    for (const child of node.children ?? []) {
      const share = whole > 0 ? (span * sizes.get(child)!) / whole : 0;
      place(child, at, depth + 1, left, share);
      left += share;
    }
  };
  const total = roots.reduce((sum, root) => sum + sizes.get(root)!, 0);
  let left = 0;
  for (const root of roots) {
    const share = total > 0 ? (width * sizes.get(root)!) / total : 0;
    place(root, -1, 0, left, share);
    left += share;
  }

  const boxes = Float32Array.from(edges);
  const box = (cell: number) => ({
    x: boxes[cell * 4]!,
    y: boxes[cell * 4 + 1]!,
    width: boxes[cell * 4 + 2]!,
    height: boxes[cell * 4 + 3]!,
  });
  /** The cells of each level from left to right: they do not overlap, so the first hit is the only one. */
  const byLevel: number[][] = Array.from({ length: levels }, () => []);
  depths.forEach((depth, cell) => byLevel[depth]!.push(cell));

  const hit = (x: number, y: number): number => {
    const level = byLevel[Math.floor(y / row)];
    if (!level || x < 0) return -1;
    let [low, high] = [0, level.length - 1];
    while (low <= high) {
      const middle = (low + high) >> 1;
      const one = box(level[middle]!);
      if (x < one.x) high = middle - 1;
      else if (x >= one.x + one.width) low = middle + 1;
      else return level[middle]!;
    }
    return -1;
  };

  const step = (cell: number, to: Step): number => {
    if (to === "first") return 0;
    if (to === "last") return nodes.length - 1;
    if (to === "up") return parents[cell]! < 0 ? cell : parents[cell]!;
    if (to === "down") return parents[cell + 1] === cell ? cell + 1 : cell;
    const level = byLevel[depths[cell]!]!;
    return level[level.indexOf(cell) + (to === "right" ? 1 : -1)] ?? cell;
  };

  return {
    nodes,
    parents: Int32Array.from(parents),
    scene: {
      kind: "icicle",
      width,
      height,
      count: nodes.length,
      boxes,
      labels: nodes.map(({ label }) => label),
      hit,
      box,
      step,
    },
  };
}

/** Fills `sizes`; returns the number of levels. */
function measure(node: IcicleNode, sizes: Map<IcicleNode, number>): number {
  if (!node.children?.length) {
    sizes.set(node, Math.max(0, node.size));
    return 1;
  }
  const levels = Math.max(...node.children.map((child) => measure(child, sizes)));
  sizes.set(
    node,
    node.children.reduce((sum, child) => sum + sizes.get(child)!, 0),
  );
  return levels + 1;
}
