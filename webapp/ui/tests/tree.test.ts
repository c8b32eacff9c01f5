import { describe, expect, it } from "vitest";
import { treeKey, unfolded } from "@/components/tree";

const row = (key: string, depth: number) => ({ key, depth });
const ROWS = [row("root", 0), row("a", 1), row("osd.0", 2), row("osd.1", 2), row("b", 1), row("other", 0)];
const grown = (...folded: string[]) =>
  unfolded(ROWS, ({ key }) => key, { depth: ({ depth }) => depth, folded: new Set(folded) });
const names = (...folded: string[]) => grown(...folded).rows.map(({ key }) => key);

describe("a tree", () => {
  it("hides what lies below folded rows, and shows what follows", () => {
    expect(names()).toHaveLength(6);
    expect(names("a")).toEqual(["root", "a", "b", "other"]);
    expect(names("root", "a")).toEqual(["root", "other"]);
    expect(names("b", "gone")).toHaveLength(6);
  });

  it("is walked by the arrows: into a row and out of it, and to the next", () => {
    const { branches } = grown();
    expect(treeKey("ArrowDown", 5, branches)).toBeNull();
    expect(treeKey("ArrowRight", 0, branches)).toEqual({ to: 1 });
    expect(treeKey("ArrowRight", 2, branches)).toBeNull();
    expect(treeKey("ArrowLeft", 3, branches)).toEqual({ to: 1 });
    expect(treeKey("ArrowLeft", 1, branches)).toEqual({ fold: true });
    expect(treeKey("ArrowLeft", 5, branches)).toBeNull();
    const folded = grown("a").branches;
    expect(treeKey("ArrowRight", 1, folded)).toEqual({ fold: false });
    expect(treeKey("ArrowLeft", 1, folded)).toEqual({ to: 0 });
  });
});
