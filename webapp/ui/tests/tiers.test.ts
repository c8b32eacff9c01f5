import { describe, expect, it } from "vitest";
import type { PoolRow } from "@/api/types";
import { cacheCandidates, formerTier, reachable, type TierRow } from "@/pages/pools/tiers";

const TIER = {
  id: 2,
  pool: "cold",
  pool_id: 1,
  cache_pool: "hot",
  cache_pool_id: 2,
  mode: "writeback",
  overlay: true,
  target_max_bytes: 5,
  target_max_objects: 0,
} as TierRow;

describe("a cache tier", () => {
  it("leaves writeback only for modes that see what was not written back", () => {
    expect(reachable("writeback")).toEqual(["writeback", "readproxy", "proxy"]);
    expect(reachable("proxy")).toContain("none");
  });

  it("gets its former settings back where the monitors allow that", () => {
    expect(formerTier(TIER, { mode: "proxy", target_max_bytes: 9 })).toEqual({
      mode: "writeback",
      target_max_bytes: 5,
    });
    expect(formerTier({ ...TIER, mode: "none" }, { mode: "writeback" })).toBeUndefined();
    expect(formerTier({ ...TIER, mode: "readonly" }, { mode: "proxy" })).toEqual({ mode: "readonly" });
  });

  it("can be made of empty replicated pools that are in no tier", () => {
    const pool = (id: number, type = "replicated") => ({ id, name: `p${id}`, type }) as PoolRow;
    const df = [{ id: 4, stats: { objects: 3 } }] as Parameters<typeof cacheCandidates>[3];
    const pools = [pool(1), pool(2), pool(3), pool(4), pool(5, "erasure"), pool(6)];
    expect(cacheCandidates(pool(3), pools, [TIER], df)).toEqual(["p6"]);
  });
});
