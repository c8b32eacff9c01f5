import { describe, expect, it } from "vitest";
import type { RequestRow } from "@/api/types";
import { deviceOf, lastDestroyed, stepOf } from "@/pages/osds/replacing";

const osd = (up: boolean, inside: boolean, destroyed = false) => ({ up, in: inside, destroyed });

describe("the replacement of a disk", () => {
  it("stands where the cluster is, whoever brought it there", () => {
    expect(stepOf(osd(true, true), undefined, false)).toBe("out");
    expect(stepOf(osd(true, false), undefined, false)).toBe("wait");
    expect(stepOf(osd(false, false), false, false)).toBe("wait");
    expect(stepOf(osd(true, false), true, false)).toBe("stop");
    expect(stepOf(osd(false, false), true, false)).toBe("destroy");
    expect(stepOf(osd(false, false, true), undefined, true)).toBe("create");
  });

  it("is done when the number that was destroyed serves again, and not while it is down", () => {
    expect(stepOf(osd(true, true), undefined, true)).toBe("done");
    expect(stepOf(osd(false, false), true, true)).toBe("create");
  });

  it("remembers only what destroyed this very OSD", () => {
    const request = (object_id: string, command_name: string) =>
      ({ object_type: "osd", object_id, command_name }) as RequestRow;
    const rows = [request("1", "osd in"), request("12", "osd destroy"), request("1", "osd destroy")];
    expect(lastDestroyed(rows, 1)).toBe(rows[2]);
    expect(lastDestroyed(rows, 2)).toBeUndefined();
    expect(lastDestroyed([request("1", "osd out"), ...rows], 1)).toBeUndefined();
  });

  it("proposes the place of the old disk only where there was one", () => {
    expect(deviceOf({ devices: "sdb" })).toBe("/dev/sdb");
    expect(deviceOf({ devices: "sda,sdb" })).toBe("");
    expect(deviceOf(undefined)).toBe("");
  });
});
