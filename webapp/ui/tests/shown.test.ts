import { expect, it } from "vitest";
import type { Reply } from "@/api/client";
import { differences, objectOf, rowOf } from "@/api/shown";

const API = "/api/v2/";
const reply = (path: string, data: unknown) => ({ path: API + path, data }) as Reply<unknown>;

it.each([
  ["PATCH", "cluster/f/crush_tunables", "cluster/f/crush_tunables"],
  ["DELETE", "cluster/f", "cluster/f"],
  ["POST", "cluster/f/rbd_image/p%2Fa/command/remove", "cluster/f/rbd_image/p%2Fa"],
  ["POST", "cluster/f/bucket/command/command/remove", "cluster/f/bucket/command"],
  ["POST", "host/command/drain", "host/command"],
  ["POST", "cluster/f/disk/n1%3Asdb/zap", "cluster/f/disk/n1%3Asdb"],
  ["POST", "cluster/f/pool", undefined],
  ["POST", "cluster/f/pool/1/snapshot", undefined],
  ["POST", "metrics/board", undefined],
] as const)("%s %s takes the ETag of %s", (method, path, object) => {
  expect(objectOf({ method, path: API + path })).toBe(object && API + object);
});

it("finds an object in the lists of its own cluster, and prefers the oldest", () => {
  const replies = [
    reply("cluster/other/pool", [{ id: 1, size: 1 }]),
    reply("cluster/f/pool", { results: [{ id: 1, size: 2 }] }),
    reply("cluster/f/pool/1", { id: 1, size: 3, name: "a" }),
    reply("cluster/f/host", [{ name: "n1" }]),
  ];
  expect(rowOf(replies, `${API}cluster/f/pool/1`)).toEqual({ id: 1, size: 2, name: "a" });
  expect(rowOf(replies, `${API}cluster/f/pool/2`)).toBeUndefined();
  expect(rowOf(replies, `${API}host/n1`)).toEqual({ name: "n1" });
});

it("does not take the missing details of a row for its state", () => {
  expect(
    rowOf([reply("cluster/f/bucket", [{ id: "b", policy: null, measured_at: null }])], `${API}cluster/f/bucket/b`),
  ).toEqual({ id: "b" });
});

it("does not take a daemon's effective value for a stored option", () => {
  const shown = reply("cluster/f/config_option", [{ id: "osd.0:a", value: "1", source: "file" }]);
  expect(rowOf([shown], `${API}cluster/f/config_option/osd.0%3Aa`)).toBeUndefined();
});

it("compares only the members that are covered and were shown", () => {
  const before = { used: 1, qos: { a: 1, b: 2 }, mirroring: null, holds: [{ kind: "osd", age: 1 }] };
  const now = {
    used: 2,
    qos: { b: 2, a: 1 },
    mirroring: { mode: "journal" },
    holds: [{ kind: "osd", age: 2 }],
    size: 5,
  };
  expect(differences(["qos", "size", "mirroring.mode", "holds.kind"], before, now)).toEqual([
    { field: "mirroring.mode", before: null, now: "journal" },
  ]);
});
