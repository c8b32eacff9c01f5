import { describe, expect, it } from "vitest";
import { numberColumn, plainColumn } from "@/components/DataTable";
import { applicable, editAction, offered, removeAction } from "@/components/RowMenu";

const run = () => undefined;

describe("columns of one value", () => {
  it("show zero, leave an unknown amount empty, and sort it first", () => {
    const { cell, sort } = numberColumn(
      "size",
      "Size",
      (size: number | null) => size,
      (size) => `${size} B`,
    );
    expect([5, 0, null].map(cell)).toEqual(["5 B", "0 B", null]);
    expect([5, 0, null].map(sort!)).toEqual([5, 0, -1]);
  });

  it("do not let the filter find the word null", () => {
    expect(plainColumn("name", "Name", (name: string | null) => name).sort!(null)).toBe("");
  });
});

describe("menus", () => {
  it("leave out what does not apply", () => {
    const items = applicable([editAction("Edit", run, { when: false }), removeAction("Delete", run)]);
    expect(items.map(({ key }) => key)).toEqual(["remove"]);
  });

  it("leave out what the role does not allow", () => {
    const offers = [editAction("Edit", run, { needs: "update" }), removeAction("Delete", run, { needs: "delete" })];
    expect(offered({ may: (permission) => permission === "update" }, offers).map(({ key }) => key)).toEqual(["edit"]);
  });
});
