import { describe, expect, it } from "vitest";
import { local, written } from "@/components/MomentInput";
import { apart, compared, type Counter } from "@/pages/osds/counters";

const counter = (kind: Counter["kind"], value: number, count: number | null = null): Counter => ({
  id: "osd.x",
  group: "osd",
  name: "x",
  description: "",
  unit: null,
  kind,
  value,
  count,
});
const reading = (second: number, one: Counter) => ({ at: `2026-12-17T10:00:${second}+00:00`, counters: [one] });
const after = (former: Counter, latter: Counter) =>
  compared({ before: reading(10, former), now: reading(30, latter) })[0]!;

describe("the counters of a daemon", () => {
  it("have no rate until they have been read twice", () => {
    const readings = { before: null, now: reading(10, counter("average", 8, 4)) };
    expect(apart(readings)).toBe(0);
    expect(compared(readings)[0]).toMatchObject({ perSecond: null, mean: 2, lately: null });
  });

  it("report what was added in a second, and the average of what came since", () => {
    expect(after(counter("counter", 100), counter("counter", 300)).perSecond).toBe(10);
    expect(after(counter("average", 8, 4), counter("average", 18, 6))).toMatchObject({ mean: 3, lately: 5 });
    expect(after(counter("average", 8, 4), counter("average", 8, 4)).lately).toBeNull();
    expect(after(counter("gauge", 1), counter("gauge", 5)).perSecond).toBeNull();
  });

  it("were reset by a restart when they have decreased", () => {
    expect(after(counter("counter", 300), counter("counter", 20)).perSecond).toBeNull();
  });
});

describe("a moment in a field", () => {
  it("is in the time of whoever looks, and empty for what is none", () => {
    expect(new Date(local("2026-12-17T10:20:30Z")).getTime()).toBe(Date.parse("2026-12-17T10:20:00Z"));
    expect(local("")).toBe("");
    expect(local("soon")).toBe("");
    expect(written(local("2026-12-17T10:20:00.000Z"))).toBe("2026-12-17T10:20:00.000Z");
    expect(written("202610-12-17T03:00")).toBe("");
  });
});
