import { expect, it } from "vitest";
import { difference, grantsOf } from "@/pages/cephx/caps";

it("splits a cap only between its grants", () => {
  expect(grantsOf('allow r path="/a,b"; allow rw uid=1 gids=1,2, allow r')).toEqual([
    'allow r path="/a,b"',
    "allow rw uid=1 gids=1,2",
    "allow r",
  ]);
});

it("lists only the grants that differ", () => {
  expect(
    difference(
      { mon: "allow r", osd: "allow r pool=a, allow r pool=b" },
      { mon: "allow r", osd: "allow r pool=b", mds: "allow r" },
    ),
  ).toEqual([
    { service: "osd", grant: "allow r pool=a", added: false },
    { service: "mds", grant: "allow r", added: true },
  ]);
});
