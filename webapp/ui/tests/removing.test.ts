import { describe, expect, it } from "vitest";
import type { Removal } from "@/orchestrator/data";
import { stageOf } from "@/pages/osds/removing";

const at = (phase: Removal["phase"], come: string[] = [], chosen = "") =>
  stageOf({ phase, new_disks: come, new_disk: chosen });

describe("the replacement of a disk that Calamari carries out", () => {
  it("stands where its phase is", () => {
    expect(at("draining")).toBe("empty");
    expect((["stopping", "ending", "cleaning"] as const).map((phase) => at(phase))).toEqual(["stop", "stop", "stop"]);
    expect(at("waiting_for_disk")).toBe("swap");
    expect(at("creating", ["/dev/sde"])).toBe("make");
  });

  it("waits for somebody to choose among several new disks", () => {
    expect(at("creating", ["/dev/sde", "/dev/sdf"])).toBe("swap");
    expect(at("creating", ["/dev/sde"], "/dev/sde")).toBe("make");
  });
});
