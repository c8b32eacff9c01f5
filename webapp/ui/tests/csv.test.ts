import { expect, it } from "vitest";
import { csvOf } from "@/graphs/csv";

it("exports names as text, and gaps as empty cells", () => {
  const series = [{ legend: '=1+"2";@x', start: 0, step: 60, values: [-1.5, null] }];
  const text = csvOf({ unit: "bytes", kind: "line", from: 0, until: 60, state: "ok", message: "", series });
  expect(text.slice(1).split("\r\n")).toEqual([
    `time,"'=1+""2"";'@x (bytes)"`,
    "1970-01-01T00:00:00.000Z,-1.5",
    "1970-01-01T00:01:00.000Z,",
    "",
  ]);
});
