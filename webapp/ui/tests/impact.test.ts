import i18next from "i18next";
import { beforeAll, describe, expect, it } from "vitest";
import { impactChecks, type Preview } from "@/api/impact";
import impact from "@/i18n/en/impact.json";

const GIB = 1024 ** 3;
const preview = (more: Partial<Preview> = {}): Preview => ({
  when: "2026-12-17T06:00:00Z",
  pgs_total: 128,
  pgs_remapped: 37,
  pgs_staying: 0,
  bytes_to_move: 12 * GIB,
  at_most: false,
  uncounted: false,
  warnings: [],
  why_not_clean: null,
  risks: [],
  verdict: { state: "ok", reason: "" },
  estimate: {
    seconds: 7300,
    bytes_per_second: 2 * 1024 ** 2,
    measured_at: new Date(Date.now() - 4 * 60_000).toISOString(),
  },
  pgs_undersized: 0,
  pgs_below_min_size: 0,
  fullest_after: { osd: 3, percent_before: 61, percent_after: 74 },
  nearfull_after: [],
  too_full_after: [],
  pools: [],
  ...more,
});
const tones = (more: Partial<Preview>) => impactChecks(preview(more)).map(({ key, tone }) => [key, tone]);

describe("what a change does to the data", () => {
  beforeAll(async () => {
    await i18next.init({ lng: "en", resources: { en: { impact } }, interpolation: { escapeValue: false } });
  });

  it("is described in words", () => {
    expect(impactChecks(preview())).toEqual([
      {
        key: "moves",
        tone: "ok",
        text: "37 of 128 placement groups move, with about 12 GiB to copy.",
        detail: "Estimate: 2 hr, at the 2 MiB/s of the latest recovery (4 min ago).",
      },
      { key: "fullest", tone: "ok", text: "The fullest OSD will be osd.3: from 61% to 74%." },
    ]);
    expect(impactChecks(preview({ estimate: null }))[0]!.detail).toMatch(/No time estimate/);
    expect(impactChecks(preview({ pgs_remapped: 0 }))[0]!.text).toBe("No placement group moves.");
  });

  it("shows no figure of a preview that lacks the sizes of PGs", () => {
    expect(tones({ verdict: { state: "unknown", reason: "No manager answers" } })).toEqual([["moves", "unknown"]]);
  });

  it("is red when groups stop serving or OSDs get too full, yellow when there are fewer replicas or little space", () => {
    expect(tones({ pgs_undersized: 5, pgs_below_min_size: 2 })).toEqual([
      ["moves", "ok"],
      ["fullest", "ok"],
      ["stopped", "err"],
      ["fewer", "warn"],
    ]);
    expect(tones({ too_full_after: [1], nearfull_after: [2] })).toEqual([
      ["moves", "ok"],
      ["fullest", "ok"],
      ["full", "err"],
      ["near", "warn"],
    ]);
  });

  it("is red when only the verdict knows of a reserved host", () => {
    const verdict = { state: "error", reason: "node2 may go down" } as const;
    expect(tones({ verdict, pgs_remapped: 0 })).toContainEqual(["verdict", "err"]);
  });

  it("has the risks of a change after which the groups do become clean", () => {
    const risks = [{ code: "redundancy_lost", detail: "Fewer", accept: ["redundancy_lost:pool data"], manual: null }];
    expect(impactChecks(preview({ pgs_remapped: 0, risks }), true)).toMatchObject([{ key: "moves", risks }]);
  });

  it("has nothing green when the groups cannot become clean, and says why once", () => {
    const why = "osd.2 is marked out";
    const risks = [{ code: "never_clean", detail: why, accept: ["never_clean:pool data"], manual: null }];
    const stuck = preview({ pgs_remapped: 0, why_not_clean: why, risks, verdict: { state: "warning", reason: why } });
    expect(impactChecks(stuck)).toMatchObject([{ tone: "warn", detail: `${why}.` }]);
    expect(impactChecks(stuck)[0]!.risks).toBeUndefined();
    expect(impactChecks(stuck, true)).toMatchObject([{ tone: "warn", detail: undefined, risks }]);
  });

  it("names some of many OSDs", () => {
    const near = impactChecks(preview({ nearfull_after: Array.from({ length: 10 }, (_, osd) => osd) }))[2]!;
    expect(near.text).toMatch(/^10 OSDs become nearfull: osd\.0, .*, osd\.7 and 2 more$/);
  });
});
