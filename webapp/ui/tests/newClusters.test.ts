import { describe, expect, it } from "vitest";
import type { DiskRow } from "@/orchestrator/data";
import { newCluster } from "@/orchestrator/newClusters";

const disk = (host: string, name: string) => ({ id: `${host}:${name}`, host, path: `/dev/${name}` }) as DiskRow;
const DISKS = [disk("n1", "sdb"), disk("n1", "sdc"), disk("n2", "sdb")];

describe("a new cluster", () => {
  it("begins on the host that was ticked first, and takes every empty disk", () => {
    const made = newCluster({ hosts: ["n2", "n1", "n3"], which: "all" }, DISKS);
    expect(made).toMatchObject({ host: "n2", join: ["n1", "n3"], services: [{ data_devices: { all: true } }] });
    expect(made.settings).toBeUndefined();
  });

  it("takes only the disks that were chosen", () => {
    const { services } = newCluster({ hosts: ["n1", "n2", "n3"], which: "some", disks: ["n1:sdc", "n2:sdb"] }, DISKS);
    expect(services.map(({ placement, data_devices: data }) => [placement, data])).toEqual([
      [{ hosts: ["n1"] }, { paths: ["/dev/sdc"] }],
      [{ hosts: ["n2"] }, { paths: ["/dev/sdb"] }],
    ]);
    expect(newCluster({ hosts: ["n1"], which: "some", disks: [] }, DISKS).services).toEqual([]);
  });

  it("has no more replicas of data than hosts, but two", () => {
    const settings = (...hosts: string[]) => newCluster({ hosts, which: "all" }, DISKS).settings?.global;
    expect(settings("n1", "n2")).toEqual({ osd_pool_default_size: "2" });
    expect(settings("n1")).toEqual({ osd_pool_default_size: "2" });
    expect(newCluster({ hosts: ["n1", "n2", "n3"], which: "all", replicas: 2 }, DISKS).settings).toEqual({
      global: { osd_pool_default_size: "2" },
    });
  });
});
