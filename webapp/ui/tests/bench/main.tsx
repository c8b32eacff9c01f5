import { MantineProvider } from "@mantine/core";
import { useCallback, useEffect, useMemo, useState } from "react";
import { flushSync } from "react-dom";
import { createRoot } from "react-dom/client";
import { startI18n } from "@/i18n";
import { Graph } from "@/graphs/Graph";
import type { GraphData } from "@/graphs/data";
import { CellMap } from "@/maps/CellMap";
import { hexLayout } from "@/maps/hexLayout";
import { MapLegend } from "@/maps/MapLegend";
import { type OsdCell, osdLook } from "@/maps/osdLook";
import { useMapTheme } from "@/maps/theme";
import type { Size } from "@/maps/view";
import "@/theme/base.css";
import "@/theme/app.css";
import { theme, variables } from "@/theme/theme";

const OSDS = 10_000;
const PER_HOST = 12;
const POINTS = 1440;
const DURATION = 2500;

/** Always the same numbers, so that two runs compare. */
function random(seed: number): () => number {
  let state = seed;
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
}

const next = random(7);
const CELLS: OsdCell[] = Array.from({ length: OSDS }, (_, id) => ({
  id,
  up: next() > 0.01,
  in: next() > 0.01,
  destroyed: false,
  fill: 0.4 + next() * 0.45,
  pgs: Math.floor(60 + next() * 80),
  latency: next() * 0.02,
  deviceClass: next() > 0.3 ? "hdd" : "ssd",
}));
const GROUPS = Array.from({ length: Math.ceil(OSDS / PER_HOST) }, (_, host) => ({
  key: String(host),
  label: `ceph-${host}`,
  count: Math.min(PER_HOST, OSDS - host * PER_HOST),
}));
const WORDS = {
  state: (state: string) => state,
  value: (_mode: string, value: number) => value.toFixed(2),
  range: (from: string, to: string) => `${from}-${to}`,
  unknown: "unknown",
  noClass: "none",
};

let change: (cells: OsdCell[]) => void = () => undefined;
let cells = CELLS;

function Map() {
  const mapTheme = useMapTheme();
  const [shown, setShown] = useState(CELLS);
  const [size, setSize] = useState<Size | null>(null);
  useEffect(() => {
    change = setShown;
  }, []);
  const scene = useMemo(() => size && hexLayout(GROUPS, size.width / size.height), [size]);
  const look = useMemo(() => osdLook(shown, "fill", mapTheme, WORDS), [shown, mapTheme]);
  const describe = useCallback((cell: number) => `osd.${cell}`, []);
  const nothing = useCallback(() => undefined, []);
  return (
    <div style={{ width: 900 }}>
      <MapLegend label={WORDS.unknown} entries={look.legend} chosen={[]} onChoose={nothing} />
      <CellMap
        scene={scene}
        look={look}
        theme={mapTheme}
        label={WORDS.unknown}
        height="420px"
        text={describe}
        describe={describe}
        onSize={setSize}
      />
    </div>
  );
}

const END = 1_763_000_000;

function graphData(seed: number): GraphData {
  const noise = random(seed);
  const values = (level: number) => {
    let at = level;
    return Array.from({ length: POINTS }, () =>
      noise() < 0.002 ? null : (at = Math.max(0, at + (noise() - 0.5) * level * 0.1)),
    );
  };
  const start = END - POINTS * 60;
  return {
    unit: "bytes/s",
    kind: "line",
    from: start,
    until: END,
    state: "ok",
    message: "",
    series: ["read", "write"].map((legend, at) => ({ legend, start, step: 60, values: values((at + 1) * 5e7) })),
  };
}

const DATA = Array.from({ length: 24 }, (_, at) => graphData(at + 1));
const MARKS = [{ time: END - 30_000, label: "osd.3 down", tone: "err" as const }];
let setGraphs: (count: number) => void = () => undefined;

function Wall() {
  const mapTheme = useMapTheme();
  const [count, setCount] = useState(0);
  useEffect(() => {
    setGraphs = setCount;
  }, []);
  const nothing = useCallback(() => undefined, []);
  const name = useCallback((legend: string) => legend, []);
  return (
    <div style={{ display: "grid", gridTemplateColumns: "repeat(4, 1fr)", gap: 12 }}>
      {DATA.slice(0, count).map((data, at) => (
        <Graph
          key={data.series[0]!.values[5]}
          title={`${at}`}
          data={data}
          name={name}
          theme={mapTheme}
          marks={MARKS}
          sync="wall"
          onZoom={nothing}
          onReset={nothing}
        />
      ))}
    </div>
  );
}

/** How long what was due in each frame took, drawing included. */
let due: number[] = [];
const native = window.requestAnimationFrame.bind(window);
window.requestAnimationFrame = (callback) =>
  native((time) => {
    const begin = performance.now();
    callback(time);
    due.push(performance.now() - begin);
  });

const frame = () => new Promise<number>((resolve) => native(resolve));

/** Calls `act` once a frame; answers frames a second and how long frames took. */
async function frames(act: (at: number) => void) {
  const gaps: number[] = [];
  const busy: number[] = [];
  await frame();
  due = [];
  const start = performance.now();
  let last = start;
  for (let at = 0; performance.now() - start < DURATION; at += 1) {
    const begin = performance.now();
    act(at);
    busy.push(performance.now() - begin);
    await frame();
    const now = performance.now();
    gaps.push(now - last);
    last = now;
  }
  const at = (list: number[], share: number) => list.toSorted((a, b) => a - b)[Math.floor(list.length * share)]!;
  return {
    fps: (gaps.length * 1000) / (last - start),
    p95: at(gaps, 0.95),
    act50: at(busy, 0.5),
    act95: at(busy, 0.95),
    draw50: due.length ? at(due, 0.5) : 0,
  };
}

function pointer(type: string, x: number, y: number) {
  const target = document.querySelector("[role=application]")!;
  const at = target.getBoundingClientRect();
  const place = { clientX: at.left + x, clientY: at.top + y, button: 0, pointerId: 1, bubbles: true };
  target.dispatchEvent(new PointerEvent(type, place));
}

function wheel(deltaY: number, x = 450, y = 210) {
  const target = document.querySelector("[role=application]")!;
  const at = target.getBoundingClientRect();
  target.dispatchEvent(
    new WheelEvent("wheel", {
      deltaY,
      ctrlKey: true,
      clientX: at.left + x,
      clientY: at.top + y,
      bubbles: true,
      cancelable: true,
    }),
  );
}

const bench = {
  pan: async () => {
    // A little enlarged, so that there is something to move.
    for (let turn = 0; turn < 2; turn += 1) wheel(-100);
    pointer("pointerdown", 450, 210);
    // Nothing captures a pointer that no hardware has.
    HTMLElement.prototype.setPointerCapture = () => undefined;
    const result = await frames((at) =>
      pointer("pointermove", 450 + 150 * Math.sin(at / 20), 210 + 80 * Math.cos(at / 13)),
    );
    pointer("pointerup", 0, 0);
    return result;
  },
  zoom: () => frames((at) => wheel(at % 100 < 50 ? -20 : 20)),
  /** One OSD in a hundred changes in each frame. */
  update: () =>
    frames((at) => {
      cells = cells.map((cell, id) => ((id + at) % 100 === 0 ? { ...cell, up: !cell.up } : cell));
      change(cells);
    }),
  hover: () => frames((at) => pointer("pointermove", (at * 7) % 900, (at * 3) % 420)),
  nodes: () => document.querySelectorAll("*").length,
  /** Milliseconds from the data to 24 graphs on the screen. uPlot's code has been loaded before. */
  graphs: async () => {
    flushSync(() => setGraphs(1));
    while (!document.querySelector(".u-over")) await frame();
    flushSync(() => setGraphs(0));
    await frame();
    const start = performance.now();
    flushSync(() => setGraphs(24));
    await frame();
    const drawn = performance.now() - start;
    await frame();
    return { drawn, shown: performance.now() - start, canvases: document.querySelectorAll(".u-wrap canvas").length };
  },
  crosshair: () => {
    const over = document.querySelector(".u-over")!;
    return frames((at) => {
      const box = over.getBoundingClientRect();
      over.dispatchEvent(
        new MouseEvent("mousemove", {
          clientX: box.left + ((at * 3) % box.width),
          clientY: box.top + 40,
          bubbles: true,
        }),
      );
    });
  },
};

declare global {
  interface Window {
    bench: typeof bench;
  }
}

void startI18n(["common", "maps", "graph"]).then(() => {
  const wall = location.hash === "#graphs";
  createRoot(document.getElementById("root")!).render(
    <MantineProvider theme={theme} cssVariablesResolver={variables}>
      {wall ? <Wall /> : <Map />}
    </MantineProvider>,
  );
  window.bench = bench;
});
