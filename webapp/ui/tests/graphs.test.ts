import { describe, expect, it } from "vitest";
import { parseBytes } from "@/format/bytes";
import { columnsOf, drawnUntil, type GraphLine, moved, numbersOf } from "@/graphs/data";
import { absolute, previous, resolve, shifted, widened } from "@/graphs/range";
import { axisRange, axisSteps, formatTick, formatValue, readTyped, writeTyped } from "@/graphs/units";

const line = (legend: string, start: number, step: number, values: (number | null)[]): GraphLine => ({
  legend, start, step, values,
}); // prettier-ignore

describe("the columns of a graph", () => {
  it("keep gaps as gaps", () => {
    const { times, drawn } = columnsOf([line("a", 60, 60, [1, null, 3])], false);
    expect(times).toEqual([60, 120, 180]);
    expect(drawn).toEqual([[1, null, 3]]);
  });

  it("join series of different steps without inventing points or gaps", () => {
    const { times, values } = columnsOf([line("a", 0, 60, [1, 2, 3]), line("b", 0, 120, [10, 30])], false);
    expect(times).toEqual([0, 60, 120]);
    expect(values[0]).toEqual([1, 2, 3]);
    // undefined: no point of its own there, the line goes on; null would be a gap.
    expect(values[1]).toEqual([10, undefined, 30]);
  });

  it("end where the series ends", () => {
    const { values } = columnsOf([line("a", 0, 60, [1, 2, 3]), line("b", 60, 60, [7])], false);
    expect(values[1]).toEqual([null, 7, null]);
  });

  it("are sums when stacked, and gaps only where nothing is known", () => {
    const { values, drawn } = columnsOf([line("r", 0, 60, [1, null, null]), line("w", 0, 60, [2, 5, null])], true);
    expect(drawn).toEqual([
      [1, null, null],
      [3, 5, null],
    ]);
    expect(values[1]).toEqual([2, 5, null]);
  });

  it("are not summed up when their times differ", () => {
    const { drawn } = columnsOf([line("r", 0, 60, [1, 2]), line("w", 30, 60, [2, 5])], true);
    expect(drawn[1]).toContain(5);
  });

  it("name the points that no line would show", () => {
    expect(columnsOf([line("a", 0, 60, [1, null, 3, null, 5, 6])], false).lonely).toEqual([[0, 2]]);
    const joined = columnsOf([line("a", 0, 60, [1, 2, 3]), line("b", 0, 120, [10, null])], false);
    expect(joined.lonely[1]).toEqual([0]);
  });

  it("of nothing are nothing", () => {
    expect(columnsOf([], true)).toEqual({ times: [], values: [], drawn: [], lonely: [] });
  });

  it("of another period lie over this one's", () => {
    const { times, values } = columnsOf([line("a", 100, 50, [1, 2]), ...moved([line("a", 0, 50, [8, 9])], 100)], false);
    expect(times).toEqual([100, 150]);
    expect(values[1]).toEqual([8, 9]);
  });
});

describe("the numbers of a series", () => {
  it("leave gaps out", () => {
    expect(numbersOf([1, null, 5, undefined, 3, null])).toEqual({ last: 3, min: 1, mean: 3, max: 5 });
    expect(numbersOf([null, null])).toEqual({ last: null, min: null, mean: null, max: null });
  });
});

describe("a value", () => {
  it.each([
    [1536, "bytes", "1.5 KiB"],
    [0, "bytes", "0 B"],
    [0.4, "bytes", "0.4 B"],
    [5 * 1024 ** 4, "bytes", "5 TiB"],
    [123_456_789, "bytes/s", "118 MiB/s"],
    [1234, "ops/s", "1,234/s"],
    [12_345_678, "ops/s", "12.3M/s"],
    [0.0123, "seconds", "12.3 ms"],
    [0.000_045, "seconds", "45 µs"],
    [0, "seconds", "0 s"],
    [7200, "seconds", "2 h"],
    [8, "milliseconds", "8 ms"],
    [42.123, "percent", "42.1 %"],
    [0.8512, "ratio", "85.1%"],
    [17, "groups", "17"],
  ])("of %s %s is %s", (value, unit, text) => {
    expect(formatValue(value, unit, "en")).toBe(text);
  });

  it.each([
    [0.985, "ratio", "98.5"],
    [0.07, "ratio", "7"],
    [0.1, "seconds", "100"],
    [1536 * 1024 ** 2, "bytes", "1.5 GiB"],
    [0, "bytes/s", "0"],
    [1234.5, "ops/s", "1234.5"],
  ])("of %s %s is typed as %s, and read back", (value, unit, text) => {
    expect(writeTyped(value, unit)).toBe(text);
    expect(readTyped(unit.startsWith("bytes") ? parseBytes(text)! : Number(text), unit)).toBe(value);
  });

  it("is written as the language does", () => {
    expect(formatValue(12_345_678, "objects", "zh-CN")).toBe("1230万");
  });
});

describe("an axis", () => {
  it("begins with zero", () => {
    expect(axisRange(5, 10)[0]).toBe(0);
    expect(axisRange(5, 10)[1]).toBeGreaterThan(10);
    expect(axisRange(0, 0)).toEqual([0, 1]);
    expect(axisRange(null, null)).toEqual([0, 1]);
    expect(axisRange(-5, 5)[0]).toBeLessThan(-5);
  });

  it("of bytes has lines at powers of two", () => {
    expect(axisSteps("bytes/s")).toContain(1024 ** 2);
    expect(axisSteps("ops/s")).toBeNull();
  });

  it("of time names the day where it begins", () => {
    const noon = Date.parse("2026-11-21T12:00:00") / 1000;
    expect(formatTick(noon, 3600, "en", undefined)).toBe("12:00");
    expect(formatTick(noon, 3600, "en", noon - 86_400)).toBe("Nov 21");
    expect(formatTick(noon, 30, "en", noon - 30)).toBe("12:00:00");
    expect(formatTick(noon, 86_400, "en", undefined)).toBe("Nov 21");
  });
});

describe("the range of time", () => {
  const now = 1_000_000;

  it("is read as the API reads it", () => {
    expect(resolve({ from: "-24h", until: "now" }, now)).toEqual({ from: now - 86_400, until: now });
    expect(resolve({ from: "900000", until: "950000" }, now)).toEqual({ from: 900_000, until: 950_000 });
    expect(resolve({ from: "now", until: "-1h" }, now)).toBeNull();
    expect(resolve({ from: "yesterday", until: "now" }, now)).toBeNull();
  });

  it("has a period before it", () => {
    expect(previous({ from: "100", until: "150" }, now)).toEqual({ from: "50", until: "100" });
    expect(previous({ from: "yesterday", until: "now" }, now)).toBeNull();
  });

  it("that goes on with the clock is compared to a period that does, too", () => {
    const before = previous({ from: "-24h", until: "now" }, now)!;
    expect(resolve(before, now)).toEqual({ from: now - 2 * 86_400, until: now - 86_400 });
    expect(resolve(before, now + 600)).toEqual({ from: now + 600 - 2 * 86_400, until: now + 600 - 86_400 });
  });

  it("goes back and forth, but not into the future", () => {
    expect(shifted({ from: "-1h", until: "now" }, now, -1)).toEqual({
      from: String(now - 5400),
      until: String(now - 1800),
    });
    expect(shifted({ from: String(now - 5400), until: String(now - 1800) }, now, 1)).toEqual({
      from: String(now - 3600),
      until: String(now),
    });
    expect(shifted({ from: "-1h", until: "now" }, now, 1)).toEqual({ from: String(now - 3600), until: String(now) });
  });

  it("becomes wider and narrower", () => {
    expect(widened({ from: "-1h", until: "now" }, now)).toEqual({ from: String(now - 7200), until: String(now) });
    expect(absolute(100.7, 101.2)).toEqual({ from: "100", until: "110" });
  });
});

it("a drawing reaches to a newest point that is stamped after the end of the range", () => {
  const columns = columnsOf([{ legend: "write", start: 0, step: 180, values: [1, 3, null] }], false);
  expect([drawnUntil(columns, 150), drawnUntil(columns, 200)]).toEqual([180, 200]);
});
