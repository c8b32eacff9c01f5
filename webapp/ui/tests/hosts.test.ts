import { describe, expect, it } from "vitest";
import type { OsdRow, ServerRow } from "@/api/types";
import { drainOf, type OsdDfRow, osdsById } from "@/hosts/data";

const FSID = "f0f0";
const services = [0, 1].map((id) => ({ type: "osd", fsid: FSID, id: String(id) }));
const host = { services } as unknown as ServerRow;
const osd = (id: number, inside: boolean, destroyed = false) => ({ id, in: inside, destroyed }) as OsdRow;
const use = (id: number, pgs: number) => ({ id, pgs }) as OsdDfRow;
const uses = (...rows: OsdDfRow[]) => new Map(rows.map((one) => [one.id, one]));

describe("a host", () => {
  it("is being drained when all of its OSDs are out", () => {
    expect(drainOf(host, FSID, { osds: osdsById([osd(0, false), osd(1, true), osd(2, false)]) })).toBeUndefined();
    const osds = osdsById([osd(0, false), osd(1, false), osd(2, true)]);
    expect(drainOf(host, FSID, { osds, df: uses(use(0, 4), use(1, 3), use(2, 9)) })).toEqual({ osds: [0, 1], pgs: 7 });
  });

  it("is not called empty by what is not known", () => {
    const osds = osdsById([osd(0, false), osd(1, false)]);
    expect(drainOf(host, FSID, { osds, df: uses(use(0, 0)) })?.pgs).toBeNull();
    expect(drainOf(host, FSID, {})).toBeUndefined();
  });

  it("is not drained because a disk of it is being replaced", () => {
    expect(drainOf(host, FSID, { osds: osdsById([osd(0, true), osd(1, false, true)]) })).toBeUndefined();
    expect(drainOf(host, FSID, { osds: osdsById([osd(0, false, true)]) })).toBeUndefined();
  });
});
