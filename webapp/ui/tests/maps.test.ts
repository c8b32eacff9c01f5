import { describe, expect, it } from "vitest";
import { kindColor, type MapTheme, parseColor, pixel, ramp } from "@/maps/colors";
import { ancestors, crushTree, groupOsds, weightTree } from "@/maps/crushTree";
import { hexLayout } from "@/maps/hexLayout";
import { icicleLayout } from "@/maps/icicle";
import { changedCells, classOf, niceLimits, SHAPES } from "@/maps/look";
import { type OsdCell, osdLook } from "@/maps/osdLook";
import { onColor, shorten } from "@/maps/picture";
import { pgLevel, pgLook } from "@/maps/pgLook";
import { makeStamp, stampAt } from "@/maps/stamps";
import { fit, LARGEST, panBy, reveal, toScreen, toWorld, zoomAt } from "@/maps/view";

const LIGHT: MapTheme = {
  dark: false,
  forced: false,
  background: "rgb(255, 255, 255)",
  text: "#000000",
  line: "#bcc5cc",
  accent: "#0b6f8a",
  ok: "#1b6e31",
  warn: "#8a5300",
  err: "#b3201f",
  quiet: "#56606a",
};
const WORDS = {
  state: (state: string) => state,
  value: (_mode: string, value: number) => String(value),
  range: (from: string, to: string) => `${from} to ${to}`,
  unknown: "unknown",
  noClass: "none",
};
const hosts = (count: number, osds: number) =>
  Array.from({ length: count }, (_, at) => ({ key: `h${at}`, label: `host${at}`, count: osds }));

describe("cells of a map", () => {
  const scene = hexLayout(hosts(833, 12), 2);

  it("are all found where they are drawn, and only there", () => {
    expect(scene.count).toBe(9996);
    for (let cell = 0; cell < scene.count; cell += 1) {
      expect(scene.hit(scene.xs[cell]!, scene.ys[cell]!)).toBe(cell);
      expect(scene.hit(scene.xs[cell]! + 0.3, scene.ys[cell]! - 0.2)).toBe(cell);
    }
    expect(scene.hit(-1, -1)).toBe(-1);
    expect(scene.hit(scene.frames[0]!.x + 0.3, scene.frames[0]!.y + 0.3)).toBe(-1);
  });

  it("make a picture about as wide as the screen", () => {
    const shape = scene.width / scene.height;
    expect(shape).toBeGreaterThan(1.6);
    expect(shape).toBeLessThan(2.5);
  });

  it("lie inside of their group's frame, and frames do not overlap", () => {
    for (const frame of scene.frames) {
      for (let cell = frame.first; cell < frame.first + frame.count; cell += 1) {
        expect(scene.xs[cell]! - 0.5).toBeGreaterThanOrEqual(frame.x);
        expect(scene.xs[cell]! + 0.5).toBeLessThanOrEqual(frame.x + frame.width);
        expect(scene.ys[cell]! + 0.5).toBeLessThanOrEqual(frame.y + frame.height);
      }
    }
    const overlapping = scene.frames.filter((frame, at) => {
      const next = scene.frames[at + 1];
      return next && next.y === frame.y && next.x < frame.x + frame.width;
    });
    expect(overlapping).toEqual([]);
  });

  it("are reached one from another by steps", () => {
    expect(scene.step(5, "right")).toBe(6);
    expect(scene.step(0, "left")).toBe(0);
    expect(scene.step(3, "last")).toBe(9995);
    const below = scene.step(0, "down");
    expect(scene.ys[below]!).toBeGreaterThan(scene.ys[0]!);
    const edge = scene.step(scene.step(scene.step(below, "down"), "down"), "down");
    expect(edge).toBeGreaterThan(11);
    expect(scene.step(0, "up")).toBe(0);
  });

  it("need no group and no label", () => {
    const one = hexLayout([{ key: "all", label: "", count: 10_000 }], 900 / 420);
    expect(one.strip).toBe(0);
    expect(one.hit(one.xs[9999]!, one.ys[9999]!)).toBe(9999);
    expect(hexLayout([], 2)).toMatchObject({ count: 0 });
    expect(hexLayout([], 2).hit(0, 0)).toBe(-1);
  });
});

describe("the view", () => {
  const world = { width: 100, height: 50 };
  const screen = { width: 816, height: 416 };

  it("shows all at first, and never less", () => {
    const view = fit(world, screen);
    expect(view.scale).toBe(8);
    expect(toScreen(view, 0, 0)).toEqual({ x: 8, y: 8 });
    expect(zoomAt(view, 0.1, 0, 0, world, screen)).toEqual(view);
  });

  it("is enlarged around a point that stays where it is, up to a limit", () => {
    const view = fit(world, screen);
    const before = toWorld(view, 300, 200);
    const near = zoomAt(view, 2, 300, 200, world, screen);
    const after = toWorld(near, 300, 200);
    expect(near.scale).toBe(16);
    expect(after.x).toBeCloseTo(before.x);
    expect(after.y).toBeCloseTo(before.y);
    expect(zoomAt(view, 1000, 300, 200, world, screen).scale).toBe(LARGEST);
  });

  it("cannot be moved away from the world", () => {
    const near = zoomAt(fit(world, screen), 3, 0, 0, world, screen);
    const far = panBy(near, -1e6, -1e6, world, screen);
    const corner = toScreen(far, world.width, world.height);
    expect(corner.x).toBeCloseTo(808);
    expect(corner.y).toBeCloseTo(408);
    expect(toScreen(panBy(near, 1e6, 1e6, world, screen), 0, 0)).toEqual({ x: 8, y: 8 });
  });

  it("moves just so far that a cell is seen", () => {
    const near = zoomAt(fit(world, screen), 3, 0, 0, world, screen);
    expect(reveal(near, { x: 1, y: 1, width: 1, height: 1 }, world, screen)).toEqual(near);
    const moved = reveal(near, { x: 90, y: 1, width: 1, height: 1 }, world, screen);
    expect(toScreen(moved, 91, 0).x).toBeCloseTo(808);
    expect(moved.y).toBe(near.y);
  });
});

describe("an icicle", () => {
  const leaf = (key: string, size: number) => ({ key, label: key, size });
  const { scene, nodes, parents } = icicleLayout(
    [
      {
        key: "root",
        label: "root",
        size: 0,
        children: [{ ...leaf("a", 0), children: [leaf("a1", 1), leaf("a2", 2)] }, leaf("b", 1)],
      },
    ],
    400,
    90,
  );

  it("gives each its share of its parent's width", () => {
    expect(nodes.map(({ key }) => key)).toEqual(["root", "a", "a1", "a2", "b"]);
    expect([...parents]).toEqual([-1, 0, 1, 1, 0]);
    expect(scene.box(1)).toEqual({ x: 0, y: 30, width: 300, height: 30 });
    expect(scene.box(3)).toEqual({ x: 100, y: 60, width: 200, height: 30 });
    expect(scene.box(4)).toEqual({ x: 300, y: 30, width: 100, height: 30 });
  });

  it("finds what lies under a point, and goes from one to the next", () => {
    expect(scene.hit(299, 45)).toBe(1);
    expect(scene.hit(301, 45)).toBe(4);
    expect(scene.hit(350, 75)).toBe(-1);
    expect(scene.hit(50, 1000)).toBe(-1);
    expect(scene.step(0, "down")).toBe(1);
    expect(scene.step(2, "right")).toBe(3);
    expect(scene.step(3, "right")).toBe(3);
    expect(scene.step(3, "up")).toBe(1);
    expect(scene.step(3, "down")).toBe(3);
  });

  it("of no weight is no division by zero", () => {
    const empty = icicleLayout([{ key: "root", label: "root", size: 0, children: [leaf("a", 0)] }], 400, 90);
    expect(empty.scene.count).toBe(0);
  });
});

describe("the look of OSDs", () => {
  const cell = (more: Partial<OsdCell>): OsdCell => ({
    id: 0, up: true, in: true, destroyed: false, fill: null, pgs: null, latency: null, deviceClass: "hdd", ...more,
  }); // prettier-ignore

  it("counts states, and distinguishes them by shape as well as by colour", () => {
    const look = osdLook(
      [
        cell({}),
        cell({ in: false }),
        cell({ up: false }),
        cell({ up: false, in: false }),
        cell({ destroyed: true, up: false }),
      ],
      "state",
      LIGHT,
      WORDS,
    );
    expect(look.legend.map(({ count }) => count)).toEqual([1, 1, 1, 1, 1]);
    expect(new Set(look.shape).size).toBe(5);
  });

  it("keeps the cross of what is down in all modes", () => {
    for (const mode of ["fill", "pgs", "latency", "class"] as const) {
      const look = osdLook([cell({ up: false, fill: 0.5 }), cell({ fill: 0.7 })], mode, LIGHT, WORDS);
      expect(SHAPES[look.shape[0]!]).toBe("cross");
      expect(SHAPES[look.shape[1]!]).toBe("full");
    }
  });

  it("puts values into classes with round limits, and the unknown into one of its own", () => {
    const cells = [0.61, 0.62, 0.66, 0.7, null].map((fill) => cell({ fill }));
    const { legend, entry } = osdLook(cells, "fill", LIGHT, WORDS);
    expect(legend[0]!.label).toBe("0.6 to 0.62");
    expect(legend.at(-1)).toMatchObject({ key: "fill:unknown", count: 1 });
    expect(legend.reduce((sum, { count }) => sum + count, 0)).toBe(5);
    expect(entry[4]).toBe(legend.length - 1);
  });

  it("of one class of values or of none is drawn too", () => {
    expect(osdLook([cell({ fill: 0.5 })], "fill", LIGHT, WORDS).legend[0]).toMatchObject({ count: 1 });
    expect(osdLook([cell({})], "pgs", LIGHT, WORDS).legend).toMatchObject([{ key: "pgs:unknown", count: 1 }]);
    expect(osdLook([], "latency", LIGHT, WORDS).color).toHaveLength(0);
  });

  it("reports which cells have changed, or that the colours have", () => {
    const before = osdLook([cell({}), cell({}), cell({})], "state", LIGHT, WORDS);
    const after = osdLook([cell({}), cell({ up: false }), cell({})], "state", LIGHT, WORDS);
    expect(changedCells(before, after)).toEqual([1]);
    expect(changedCells(before, osdLook([cell({})], "state", LIGHT, WORDS))).toBeNull();
    expect(changedCells(before, osdLook([cell({}), cell({}), cell({})], "class", LIGHT, WORDS))).toBeNull();
    expect(changedCells(null, after)).toBeNull();
  });
});

describe("limits of classes", () => {
  it.each([
    [0, 100, [0, 20, 40, 60, 80, 100]],
    [0.61, 0.7, [0.6, 0.62, 0.64, 0.66, 0.68, 0.7]],
    [3, 3, [3, 6]],
    [0, 0, [0, 1]],
  ])("of %s to %s are round", (least, most, limits) => {
    expect(niceLimits(least, most, 6)).toEqual(limits);
  });

  it("hold the largest value", () => {
    expect(classOf(100, [0, 50, 100])).toBe(1);
    expect(classOf(50, [0, 50, 100])).toBe(1);
    expect(classOf(0, [0, 50, 100])).toBe(0);
  });
});

describe("the state of a PG", () => {
  it.each([
    ["active+clean", "clean"],
    ["active+clean+scrubbing+deep", "busy"],
    ["active+remapped+backfilling", "working"],
    ["active+undersized+degraded+remapped+backfilling", "degraded"],
    ["undersized+peered", "bad"],
    ["undersized+degraded+remapped+backfilling+peered", "bad"],
    ["clean+premerge+peered", "working"],
    ["active+clean+inconsistent", "bad"],
    ["down", "bad"],
    ["stale+active+clean", "bad"],
    ["peering", "working"],
    ["unknown", "unknown"],
  ])("%s is %s", (state, level) => {
    expect(pgLevel(state)).toBe(level);
  });

  it("is counted", () => {
    const look = pgLook(["active+clean", "active+clean", "down"], LIGHT, (level) => level);
    expect(look.legend.find(({ key }) => key === "clean")?.count).toBe(2);
    expect(look.legend.find(({ key }) => key === "bad")?.count).toBe(1);
  });
});

describe("colours", () => {
  it("are read from what a browser computes", () => {
    expect(parseColor("rgb(1, 2, 3)")).toEqual([1, 2, 3]);
    expect(parseColor("rgba(1 2 3 / 0.5)")).toEqual([1, 2, 3]);
    expect(parseColor("#0b6f8a")).toEqual([11, 111, 138]);
    expect(parseColor("#fff")).toEqual([255, 255, 255]);
    expect(parseColor("nonsense")).toEqual([128, 128, 128]);
    expect(pixel("#010203")).toBe(0xff030201);
  });

  it("of the ramp are ordered by lightness, so that it is read without colours", () => {
    const light = (css: string) => {
      const [r, g, b] = parseColor(css);
      return 0.2126 * r + 0.7152 * g + 0.0722 * b;
    };
    for (const theme of [LIGHT, { ...LIGHT, dark: true, background: "#1e2023", text: "#ffffff" }]) {
      const steps = [0, 0.2, 0.4, 0.6, 0.8, 1].map((t) => light(ramp(t, theme)));
      expect(steps).toEqual(steps.toSorted((a, b) => a - b));
      expect(steps[5]! - steps[0]!).toBeGreaterThan(90);
    }
  });

  it("of a forced scheme are the system's", () => {
    expect(ramp(1, { ...LIGHT, forced: true })).toBe("rgb(0, 0, 0)");
    expect(kindColor(0, { ...LIGHT, forced: true })).toBe("rgb(0, 0, 0)");
  });

  it("carry a text that can be read", () => {
    expect(onColor("#ffffff")).toBe("#000000");
    expect(onColor("#00224e")).toBe("#ffffff");
    expect(onColor("#fee838")).toBe("#000000");
  });

  it("leave short texts whole", () => {
    expect(shorten("ceph-51", 7)).toBe("ceph-51");
    expect(shorten("ceph-51", 6)).toBe("ceph-…");
    expect(shorten("ceph-51", 2)).toBe("");
  });
});

describe("stamps", () => {
  const count = (shape: (typeof SHAPES)[number], pitch = 12) => {
    const pixels = new Uint32Array(400);
    stampAt(pixels, 20, 20, makeStamp(pitch, shape), 10, 10, 1);
    return pixels.reduce((sum, one) => sum + one, 0);
  };

  it("of different shapes differ", () => {
    expect(count("full")).toBeGreaterThan(count("cross"));
    expect(count("cross")).toBeGreaterThan(count("dot"));
    expect(count("hollowCross")).toBeGreaterThan(count("hollow"));
    expect(count("hollow")).toBeGreaterThan(10);
  });

  it("of the smallest cells still leave a pixel", () => {
    for (const shape of SHAPES) expect(count(shape, 1)).toBeGreaterThan(0);
  });

  it("do not draw beyond the edges, nor around them", () => {
    const pixels = new Uint32Array(400);
    stampAt(pixels, 20, 20, makeStamp(12, "full"), 0, 0, 1);
    for (let row = 0; row < 20; row += 1) expect(pixels[row * 20 + 19]).toBe(0);
    stampAt(pixels, 20, 20, makeStamp(12, "full"), -50, 500, 1);
  });
});

describe("the CRUSH tree", () => {
  const item = (id: number, pos = 0, weight = 1) => ({ id, weight, pos });
  const rows = [
    { id: -1, name: "default", bucket_type: "root", weight: 4, items: [item(-11, 0, 3), item(-10, 1, 1)] },
    { id: -10, name: "rack10", bucket_type: "rack", weight: 1, items: [item(-4)] },
    { id: -11, name: "rack2", bucket_type: "rack", weight: 3, items: [item(-2, 0, 2), item(-3)] },
    { id: -2, name: "node1", bucket_type: "host", weight: 2, items: [item(3), item(0)] },
    { id: -3, name: "node2", bucket_type: "host", weight: 1, items: [item(1)] },
    { id: -4, name: "node3", bucket_type: "host", weight: 1, items: [item(2)] },
    { id: -20, name: "default~hdd", bucket_type: "root", weight: 4, items: [item(-2)] },
  ];
  const tree = crushTree(rows);

  it("knows parents, levels and roots, without the shadows of device classes", () => {
    expect(tree.roots.map(({ name }) => name)).toEqual(["default"]);
    expect(tree.levels).toEqual(["root", "rack", "host"]);
    expect(ancestors(tree, 1).map(({ name }) => name)).toEqual(["node2", "rack2", "default"]);
    expect(tree.osds).toEqual([0, 3, 1, 2]);
  });

  it("groups OSDs by any level, and keeps those that are nowhere", () => {
    expect(groupOsds(tree, [2, 1, 0, 9, 3], "rack", "not in CRUSH")).toEqual([
      { key: "-11", label: "rack2", osds: [0, 3, 1] },
      { key: "-10", label: "rack10", osds: [2] },
      { key: "rest", label: "not in CRUSH", osds: [9] },
    ]);
    expect(groupOsds(tree, [2, 1], "", "")).toEqual([{ key: "all", label: "", osds: [1, 2] }]);
  });

  it("gives the icicle its weights", () => {
    const [root] = weightTree(tree);
    expect(root!.children!.map(({ label, size }) => [label, size])).toEqual([
      ["rack2", 3],
      ["rack10", 1],
    ]);
    expect(weightTree(tree, -2)[0]!.children!.map(({ label }) => label)).toEqual(["osd.0", "osd.3"]);
    expect(weightTree(tree, -99)).toEqual([]);
  });
});
