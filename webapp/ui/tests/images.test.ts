import { describe, expect, it } from "vitest";
import { readStart, writeStart } from "@/format/startTime";
import { covers, graphObject, inUnits, namespaceOf, ownerText, placeOption } from "@/pages/images/words";

describe("an image", () => {
  it("names its owner with its platform", () => {
    expect(ownerText({ kind: "kubernetes", name: "db", namespace: "shop" })).toBe("Kubernetes shop/db");
    expect(ownerText({ kind: "proxmox", name: "100", namespace: null })).toBe("Proxmox VM 100");
    expect(ownerText(null)).toBe("");
  });

  it("is in the namespace that its id begins with", () => {
    expect(["rbd/a", "rbd/ns/a%2Fb"].map(namespaceOf)).toEqual(["rbd", "rbd/ns"]);
  });

  it("is in a pool that the filter shows by its name", () => {
    const id = "<b>x<%2Fb>";
    expect(placeOption({ id, pool: "<b>x</b>", name: "" })).toEqual({ value: id, label: "<b>x</b>" });
    expect(placeOption({ id: "rbd/shop", pool: "rbd", name: "shop" }).label).toBe("rbd/shop");
  });

  it("has no comma or space as the object of a graph", () => {
    expect(graphObject("rbd/a, b")).toBe("rbd/a%2C%20b");
  });
});

describe("a schedule", () => {
  const image = { pool: "rbd", namespace: "ns", image_id: "1a" };

  it.each([
    [{ pool: "rbd", namespace: null, image_id: null }, true],
    [{ pool: "rbd", namespace: "ns", image_id: null }, true],
    [{ pool: "rbd", namespace: "ns", image_id: "1a" }, true],
    [{ pool: "rbd", namespace: "", image_id: null }, false],
    [{ pool: "rbd", namespace: "ns", image_id: "2b" }, false],
    [{ pool: "vms", namespace: null, image_id: null }, false],
  ])("for %o covers the image: %s", (schedule, expected) => {
    expect(covers(schedule, image)).toBe(expected);
  });

  it("has its interval in the largest unit that divides it", () => {
    expect([1_209_600, 5400, 301].map(inUnits)).toEqual([
      { count: 2, unit: "weeks" },
      { count: 90, unit: "minutes" },
      { count: 301, unit: "seconds" },
    ]);
  });

  it("starts at a time of the browser's zone", () => {
    const two = new Date(2027, 0, 31, 2, 0);
    expect(writeStart(two)).toBe("2027-01-31 02:00");
    expect(readStart("2027-01-31 02:00")).toBe(two.toISOString());
    expect(readStart("2:00", new Date(2027, 0, 31, 23, 30))).toBe(two.toISOString());
  });

  it.each(["soon", "25:00", "2027-02-31 02:00"])("leaves the start %s to the server", (text) => {
    expect(readStart(text)).toBe(text);
  });
});
