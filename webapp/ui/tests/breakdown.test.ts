import { describe, expect, it } from "vitest";
import type { Can } from "@/components/useCan";
import { type BreakdownRow, freeableOfRbd, type PoolBreakdown, spansOf } from "@/storage/breakdown/data";
import { harshArgumentsOf, mayFree, snapshotOf, targetOf } from "@/storage/breakdown/freeing";

const row = (kind: BreakdownRow["kind"], bytes: number): BreakdownRow => ({
  kind,
  bytes,
  accuracy: "exact",
  measured_at: "2030-01-31T02:00:00Z",
  message: null,
  due_at: null,
  largest: [],
  step: null,
  fix: null,
});
const pool = (id: number, ...breakdown: BreakdownRow[]): PoolBreakdown => ({
  id,
  name: `p${id}`,
  stored_bytes: 0,
  breakdown,
  raw: [],
  measurement: null,
});
const fix = (path: string) => ({ summary: "", method: "POST", path, body: null });
const onlyImages: Can = (scope, ...rights) => scope === "rbd" && rights.includes("delete");
const noDeletion: Can = (_, ...rights) => !rights.includes("delete");

describe("the bars of a breakdown", () => {
  it("each begin where the one before ends, and lead back for what is saved", () => {
    expect(spansOf([2, 6, -4, 2])).toEqual([
      { from: 0, length: 0.25 },
      { from: 0.25, length: 0.75 },
      { from: 0.5, length: 0.5 },
      { from: 0.5, length: 0.25 },
    ]);
  });

  it("have no length in an empty pool", () => {
    expect(spansOf([0])).toEqual([{ from: 0, length: 0 }]);
  });
});

describe("the space to reclaim of images", () => {
  it("has snapshots and trash, but not the snapshots of a file system", () => {
    const pools = [
      pool(1, row("rbd", 9), row("snapshots", 2), row("trash", 3), row("unexplained", 4)),
      pool(2, row("cephfs", 9), row("snapshots", 5)),
      pool(3, row("rbd", 9), row("snapshots", 0)),
    ];
    expect(freeableOfRbd(pools).map((one) => [one.pool.id, one.row.kind])).toEqual([
      [1, "trash"],
      [1, "snapshots"],
    ]);
  });
});

describe("a fix that frees space", () => {
  const purge = fix("rbd_trash/rbd/10ab/command/purge");

  it("takes the permission to delete in the scope of its object", () => {
    expect(mayFree(purge, onlyImages)).toBe(true);
    expect(mayFree(purge, noDeletion)).toBe(false);
    expect(mayFree(fix("bucket/a/command/abort_uploads"), onlyImages)).toBe(false);
    expect(mayFree({ ...fix("bucket/a"), method: "PATCH" }, noDeletion)).toBe(true);
  });

  it("is warned of if it destroys more than by default", () => {
    expect(harshArgumentsOf(purge)).toEqual([]);
    expect(harshArgumentsOf({ ...purge, body: { snapshots: false, older_than: 60 } })).toEqual([]);
    expect(harshArgumentsOf({ ...purge, body: { older_than: 0 } })).toEqual(["older_than"]);
  });

  it("names its object", () => {
    expect(targetOf(purge)).toBe("rbd/10ab");
    expect(snapshotOf(purge)).toBeUndefined();
    expect(snapshotOf(fix("rbd_snapshot/rbd/command/vm%40old/command/remove"))).toBe("old");
    expect(snapshotOf(fix("pool/1/snapshot/old"))).toBe("old");
  });
});
