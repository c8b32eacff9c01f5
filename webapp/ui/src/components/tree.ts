/** Makes a table a tree whose rows can be folded, as long as nobody filters or sorts it. */
export interface Tree<T> {
  /** 0 for a root. Each row comes right after the one that holds it, and what that holds before it. */
  depth: (row: T) => number;
  /** Keys of the rows that hide what they hold. */
  folded: ReadonlySet<string>;
  onFold: (key: string, fold: boolean) => void;
}

/** A row's position in the tree. */
export interface Branch {
  depth: number;
  holds: boolean;
  open: boolean;
}

export interface Grown<T> {
  rows: readonly T[];
  /** Of each of these rows. */
  branches: readonly Branch[];
}

/** The rows that no folded one hides. */
export function unfolded<T>(
  all: readonly T[],
  rowKey: (row: T) => string | number,
  { depth, folded }: Pick<Tree<T>, "depth" | "folded">,
): Grown<T> {
  const rows: T[] = [];
  const branches: Branch[] = [];
  /** Depth of the folded row below which we are. */
  let hidden = Number.POSITIVE_INFINITY;
  all.forEach((row, at) => {
    const own = depth(row);
    if (own > hidden) return;
    const next = all[at + 1];
    const holds = next !== undefined && depth(next) > own;
    const open = holds && !folded.has(String(rowKey(row)));
    hidden = holds && !open ? own : Number.POSITIVE_INFINITY;
    rows.push(row);
    branches.push({ depth: own, holds, open });
  });
  return { rows, branches };
}

/** What an arrow key does at a row: go to another, fold it (or unfold it), or nothing. */
export function treeKey(
  key: string,
  at: number,
  branches: readonly Branch[],
): { to: number } | { fold: boolean } | null {
  const own = branches[at];
  if (!own) return null;
  const to = (index: number) => (index >= 0 && index < branches.length ? { to: index } : null);
  switch (key) {
    case "ArrowDown":
      return to(at + 1);
    case "ArrowUp":
      return to(at - 1);
    case "ArrowRight":
      if (!own.holds) return null;
      return own.open ? to(at + 1) : { fold: false };
    case "ArrowLeft":
      return own.open
        ? { fold: true }
        : to(branches.findLastIndex(({ depth }, index) => index < at && depth < own.depth));
    default:
      return null;
  }
}
