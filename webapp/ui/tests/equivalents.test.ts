import { describe, expect, it } from "vitest";
import type { Action } from "@/api/action";
import { changesOf } from "@/api/commands";
import { osdAction } from "@/api/actions";
import { acceptKeys } from "@/hosts/actions";

const run = async () => ({ requestId: null, unchanged: false, data: undefined });

describe("the server is asked for the commands of", () => {
  it("calls on a cluster, as they would be made", () => {
    expect(changesOf([osdAction("f0f0", { id: 3 }, "out")])).toEqual([
      { method: "PATCH", path: "cluster/f0f0/osd/3", body: { in: false } },
    ]);
  });

  it("several keys one by one", () => {
    const keys = ["node1", "node2"].map((id) => ({ id, fingerprint: "aa" }));
    expect(changesOf([acceptKeys(keys as unknown as Parameters<typeof acceptKeys>[0])])).toEqual(
      ["node1", "node2"].map((id) => ({
        method: "PATCH",
        path: `key/${id}`,
        body: { status: "accepted", fingerprint: "aa" },
      })),
    );
  });

  it("nothing that only Calamari knows: a password goes nowhere", () => {
    const user: Action = { method: "POST", path: "/api/v2/user", body: { password: "secret" }, run };
    const forget: Action = { method: "DELETE", path: "/api/v2/cluster/f0f0", run };
    expect(changesOf([user, forget])).toEqual([]);
  });
});
