import { expect, it } from "vitest";
import { parseBytes, sizeFault, writeBytes } from "@/format/bytes";
// The same cases test the command line and cluster specs.
import cases from "../../../tests/client/sizes.json";

it.each(Object.entries({ ...cases.read, ...cases.written }))("reads %j", (text, size) => {
  expect(parseBytes(text)).toBe(size);
});

it.each(Object.entries(cases.refused))("refuses %j", (text, fault) => {
  expect([parseBytes(text), sizeFault(text)]).toEqual([null, fault]);
});

it.each(Object.entries(cases.written))("writes %j", (text, size) => {
  expect(writeBytes(size)).toBe(text);
});

it("refuses a size that a number cannot hold exactly", () => {
  expect(parseBytes("9007199254740993 B")).toBeNull();
});
