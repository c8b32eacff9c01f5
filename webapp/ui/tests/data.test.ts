import { describe, expect, it } from "vitest";
import type { Action } from "@/api/action";
import { together } from "@/api/actions";
import type { PoolRow } from "@/api/types";
import { formerly } from "@/components/forms";
import { poolLevel } from "@/health/pools";
import { type CrushBucket, crushTree } from "@/maps/crushTree";
import { commonWeight } from "@/pages/crush/data";
import type { CheckRow } from "@/health/data";
import { checksOfPools } from "@/pages/pools/data";

const pool = (more: Partial<PoolRow>) =>
  ({ quota_max_bytes: 0, quota_max_objects: 0, full: false, ...more }) as PoolRow;

describe("a pool", () => {
  it("is near its quota from the share at which the default alert fires", () => {
    expect(poolLevel(pool({}), { quota_fill: 0.9 })).toBe("near");
    expect(poolLevel(pool({}), { quota_fill: 0.89 })).toBe("ok");
    expect(poolLevel(pool({ full: true }), undefined)).toBe("full");
  });

  it("without a quota is never near it", () => {
    expect(poolLevel(pool({}), { quota_fill: null })).toBe("ok");
  });

  it("that health checks name is not well", () => {
    const checks = [
      {
        active: true,
        muted: false,
        objects: [
          { kind: "pool", id: "rbd" },
          { kind: "pg", id: "1.a" },
        ],
      },
      { active: true, muted: false, objects: [{ kind: "pg", id: "1.0" }] },
      { active: true, muted: true, objects: [{ kind: "pool", id: "data" }] },
    ] as CheckRow[];
    const checked = checksOfPools([pool({ id: 1, name: "rbd" }), pool({ id: 2, name: "data" })], checks);
    expect([...checked]).toEqual([[1, 2]]);
    expect(poolLevel(pool({}), undefined, 2)).toBe("checked");
  });

  it("gets back what a change took, and nothing else", () => {
    const row = pool({ size: 3, min_size: 2, applications: ["rbd"] });
    expect(formerly(row, { size: 2, applications: [] })).toEqual({ size: 3, applications: ["rbd"] });
  });
});

describe("several actions as one", () => {
  it("are sent one after the other, and the last is followed", async () => {
    const sent: string[] = [];
    const one = (id: string) =>
      ({
        run: async () => {
          await Promise.resolve();
          sent.push(id);
          return { requestId: id, unchanged: false, data: undefined };
        },
      }) as unknown as Action;
    const all = together([one("1"), one("2")]);
    expect((await all.run()).requestId).toBe("2");
    expect(sent).toEqual(["1", "2"]);
  });
});

describe("a bucket that is reweighted", () => {
  const bucket = (id: number, name: string, weights: Record<number, number>) =>
    ({
      id,
      name,
      bucket_type: "host",
      weight: 0,
      items: Object.entries(weights).map(([item, weight], pos) => ({ id: Number(item), weight, pos })),
    }) as CrushBucket;

  it("can have its weight back when all of its OSDs had the same", () => {
    const tree = crushTree([
      bucket(-1, "default", { "-2": 2, "-3": 3 }),
      bucket(-2, "a", { 0: 1, 1: 1 }),
      bucket(-3, "b", { 2: 1, 3: 2 }),
    ]);
    expect(commonWeight(tree, -2)).toBe(1);
    expect(commonWeight(tree, -3)).toBeNull();
    expect(commonWeight(tree, -1)).toBeNull();
  });
});
