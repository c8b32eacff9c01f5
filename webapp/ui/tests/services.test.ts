import i18next from "i18next";
import { beforeAll, describe, expect, it } from "vitest";
import { readForm } from "@/components/forms";
import words from "@/i18n/en/orchestrator.json";
import type { DaemonType, HostRow } from "@/orchestrator/data";
import { type Plan, planChecks } from "@/orchestrator/plans";
import { serviceFields } from "@/orchestrator/serviceFields";
import { fitsForm, type Members, specOf, valuesOf } from "@/orchestrator/specs";

const type = (id: string, named: boolean, options: DaemonType["options"] = []) =>
  ({ id, needs_service_id: named, default_count: 2, options }) as DaemonType;
const TYPES = [
  type("mon", false),
  type("osd", false),
  type("mds", true),
  type("rgw", true, [
    { name: "rgw_frontend_port", kind: "integer", help: "" },
    { name: "ssl", kind: "switch", help: "" },
  ]),
];
const HOSTS = ["n1", "n2"].map((name) => ({ name, labels: ["fast"] }) as HostRow);

beforeAll(async () => {
  await i18next.init({ lng: "en", resources: { en: { orchestrator: words } }, interpolation: { escapeValue: false } });
});

const fieldsOf = (of?: string) =>
  serviceFields({ types: TYPES, hosts: HOSTS, taken: new Set(["mon"]) }, i18next.getFixedT(null, "orchestrator"), of);

/** What the form sends for these values, as when somebody had typed them. */
const written = (values: Record<string, string | boolean>) =>
  specOf(readForm(fieldsOf(), { where: "any", disks: "all", ...values }).parsed);

describe("a service", () => {
  it("is specified as ceph orch does", () => {
    expect(
      written({
        service_type: "rgw",
        service_id: "web",
        where: "label",
        label: "fast",
        rgw_frontend_port: "8080",
        ssl: false,
      }),
    ).toEqual({ service_type: "rgw", service_id: "web", placement: { label: "fast" }, rgw_frontend_port: 8080 });
    expect(written({ service_type: "mds", service_id: "home", where: "hosts", hosts: "n1 n2", count: "1" })).toEqual({
      service_type: "mds",
      service_id: "home",
      placement: { hosts: ["n1", "n2"], count: 1 },
    });
  });

  it("of OSDs takes all empty disks, or those that match", () => {
    expect(written({ service_type: "osd", service_id: "all" })).toEqual({
      service_type: "osd",
      service_id: "all",
      placement: { host_pattern: "*" },
      data_devices: { all: true },
    });
    const some = written({
      service_type: "osd",
      service_id: "big",
      disks: "filter",
      rotational: "hdd",
      size: "1T:",
      db: "ssd",
      limit: "2",
    });
    expect(some).toMatchObject({
      data_devices: { rotational: true, size: "1T:", limit: 2 },
      db_devices: { rotational: false },
    });
  });

  it("has no second one of its type where there can be only one", () => {
    const offered = fieldsOf()
      .find(({ name }) => name === "service_type")!
      .options!.map(({ value }) => value);
    expect(offered).toEqual(["osd", "mds", "rgw"]);
  });
});

describe("the form", () => {
  const told: Members[] = [
    { service_type: "mon", placement: { count: 3 }, service_name: "mon" },
    { service_type: "mds", service_id: "home", placement: { host_pattern: "*" }, service_name: "mds.home" },
    {
      service_type: "rgw",
      service_id: "web",
      placement: { label: "fast" },
      service_name: "rgw.web",
      spec: { rgw_frontend_port: 8080, ssl: true },
    },
    {
      service_type: "osd",
      service_id: "all",
      placement: { host_pattern: "*" },
      service_name: "osd.all",
      spec: { data_devices: { rotational: false, size: ":2T" }, filter_logic: "AND", objectstore: "bluestore" },
    },
  ];
  const fitting = (spec: Members) =>
    fitsForm(spec, fieldsOf(String(spec.service_type)), {
      service_type: spec.service_type,
      service_id: spec.service_id,
    });

  it("says all that a usual specification does", () => {
    expect(told.filter((spec) => !fitting(spec))).toEqual([]);
  });

  it("leaves those alone of which it would lose something", () => {
    const [, , , osds] = told;
    const more = { ...osds, spec: { ...(osds!.spec as Members), db_slots: 4 } };
    const paths = { ...osds, spec: { data_devices: { paths: ["/dev/sdb"] } } };
    const mixed = { service_type: "mds", service_id: "home", placement: { label: "fast", hosts: ["n1"] } };
    expect([more, paths, mixed].filter(fitting)).toEqual([]);
  });

  it("shows where a service belongs", () => {
    expect(told.map((spec) => valuesOf(spec).where)).toEqual(["any", "pattern", "label", "any"]);
  });
});

describe("a preview", () => {
  const plan = (more: Partial<Plan>): Plan => ({
    service: "mds.home",
    adds: [],
    removes: [],
    osds: [],
    notes: [],
    ...more,
  });
  const texts = (...plans: Plan[]) => planChecks(plans).map(({ tone, text }) => [tone, text]);

  it("names each daemon that comes or goes, and each disk", () => {
    expect(
      texts(plan({ adds: [{ host: "n2", daemon: "mds.home" }], removes: [{ host: "n1", daemon: "mds.home.n1" }] })),
    ).toEqual([
      ["ok", "mds.home: deploy a daemon on n2."],
      ["warn", "Remove mds.home.n1 on n1."],
    ]);
    const disk = (name: string, db: string | null) => ({ host: "n1", disk: name, db, wal: null });
    expect(
      texts(
        plan({
          osds: [disk("/dev/sdb", "/dev/nvme0n1"), disk("/dev/sdc", null)],
          notes: ["n4 takes no new daemons now"],
        }),
      ),
    ).toEqual([
      ["ok", "n1: create OSDs on /dev/sdb (with /dev/nvme0n1), /dev/sdc."],
      ["warn", "n4 takes no new daemons now"],
    ]);
  });

  it("says so when nothing changes, and does not list hundreds of hosts", () => {
    expect(texts(plan({}))).toEqual([["ok", "No daemons are deployed or removed."]]);
    const osds = Array.from({ length: 300 }, (_, at) => ({ host: `n${at}`, disk: "/dev/sdb", db: null, wal: null }));
    const all = texts(plan({ osds }));
    expect(all.length).toBeLessThan(20);
    expect(all.at(-1)![1]).toBe("And 288 more.");
  });
});
