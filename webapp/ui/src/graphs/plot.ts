import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { type MapTheme, mix } from "@/maps/colors";
import type { Columns } from "./data";
import { lineColor, lineDash } from "./lines";
import { axisRange, axisSteps, formatTick } from "./units";

/** Something that happened, shown as a line across the graph. */
export interface Mark {
  /** Seconds since 1970. */
  time: number;
  label: string;
  tone: "ok" | "warn" | "err" | "info";
}

export interface PlotOptions {
  width: number;
  height: number;
  theme: MapTheme;
  locale: string;
  unit: string;
  /** How a value is written on the axis. */
  format: (value: number) => string;
  names: readonly string[];
  stacked: boolean;
  from: number;
  until: number;
  /** Graphs with the same name share the crosshair. */
  sync: string;
  marks: readonly Mark[];
  /** How many of the series, at the end, are of the period before. */
  compared: number;
  onCursor: (index: number | null) => void;
  onMark: (mark: Mark | null, left: number) => void;
  onZoom: (from: number, until: number) => void;
  onReset: () => void;
}

/** So near (CSS pixels) the pointer is at a mark. */
const NEAR = 5;

/** Draws series into an element. All that React need not know about uPlot is here. */
export class Plot {
  private readonly plot: uPlot;
  private options: PlotOptions;

  constructor(node: HTMLElement, columns: Columns, options: PlotOptions) {
    this.options = options;
    this.plot = new uPlot(this.config(columns), dataOf(columns), node);
    // The canvas is an image; the table beside it has the same data.
    this.plot.root.setAttribute("aria-hidden", "true");
    this.plot.over.addEventListener("mouseenter", () => (this.pointed = true));
    this.plot.over.addEventListener("mouseleave", () => {
      this.pointed = false;
      this.reportMark(null, 0);
    });
  }

  /** New points of the same series. */
  setData(columns: Columns, from: number, until: number, marks: readonly Mark[]): void {
    this.options = { ...this.options, from, until, marks };
    this.lonely = columns.lonely;
    this.plot.batch(() => {
      this.plot.setData(dataOf(columns), false);
      this.plot.setScale("x", { min: from, max: until });
    });
  }

  setSize(width: number, height: number): void {
    this.plot.setSize({ width, height });
  }

  destroy(): void {
    this.plot.destroy();
  }

  private lonely: readonly (readonly number[])[] = [];
  /** The pointer is here: the crosshairs of all others follow it. */
  private pointed = false;
  private hovered: Mark | null = null;

  private config(columns: Columns): uPlot.Options {
    const { theme, locale, unit, stacked, names, compared, width, height, sync } = this.options;
    this.lonely = columns.lonely;
    const own = names.length - compared;
    const steps = axisSteps(unit);
    const axis: uPlot.Axis = {
      stroke: theme.quiet,
      font: "11px system-ui, sans-serif",
      grid: { stroke: mix(theme.background, theme.text, 0.1), width: 1 },
      ticks: { stroke: mix(theme.background, theme.text, 0.22), width: 1, size: 4 },
    };
    return {
      width,
      height,
      legend: { show: false },
      padding: [10, 8, 0, 0],
      cursor: {
        points: { size: 6 },
        drag: { x: true, y: false, setScale: false },
        sync: { key: sync, scales: ["x", null], setSeries: false },
        bind: {
          dblclick: () => () => {
            this.options.onReset();
            return null;
          },
        },
      },
      scales: {
        x: { time: true, auto: false, range: () => [this.options.from, this.options.until] },
        y: { range: (_, least, most) => axisRange(least, most) },
      },
      axes: [
        {
          ...axis,
          size: 26,
          space: 70,
          values: (_, splits, _axis, _space, step) =>
            splits.map((split, at) => formatTick(split, step, locale, splits[at - 1])),
        },
        {
          ...axis,
          size: 68,
          space: 32,
          ...(steps ? { incrs: steps } : {}),
          values: (_, splits) => splits.map(this.options.format),
        },
      ],
      series: [
        {},
        ...names.map((name, at) => {
          const old = at >= own;
          const place = old ? at - own : at;
          const color = lineColor(place, theme);
          const ink = old ? mix(color, theme.background, 0.45) : color;
          return {
            label: name,
            stroke: ink,
            width: old ? 1 : 1.5,
            dash: old ? [4, 4] : lineDash(place, theme),
            spanGaps: false,
            ...(stacked && at === 0 ? { fill: mix(color, theme.background, 0.72) } : {}),
            points: {
              show: () => false,
              size: 4,
              fill: ink,
              filter: () => (this.lonely[at]?.length ? [...this.lonely[at]!] : null),
            },
          } satisfies uPlot.Series;
        }),
      ],
      bands: stacked
        ? names
            .slice(1, own)
            .map((_, at) => ({
              series: [at + 2, at + 1] as [number, number],
              fill: mix(lineColor(at + 1, theme), theme.background, 0.72),
            }))
        : [],
      hooks: {
        setCursor: [
          (plot) => {
            this.options.onCursor(plot.cursor.idx ?? null);
            this.seekMark(plot);
          },
        ],
        setSelect: [(plot) => this.zoom(plot)],
        draw: [(plot) => this.drawMarks(plot)],
      },
    };
  }

  private zoom(plot: uPlot): void {
    const { left, width } = plot.select;
    if (width < 4) return;
    const from = plot.posToVal(left, "x");
    const until = plot.posToVal(left + width, "x");
    plot.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
    this.options.onZoom(from, until);
  }

  private seekMark(plot: uPlot): void {
    const { left } = plot.cursor;
    if (!this.pointed || left === undefined || left < 0) return;
    const near = this.options.marks.find(({ time }) => Math.abs(plot.valToPos(time, "x") - left) <= NEAR);
    this.reportMark(near ?? null, near ? plot.valToPos(near.time, "x") + plot.bbox.left / devicePixelRatio : 0);
  }

  private reportMark(mark: Mark | null, left: number): void {
    if (mark === this.hovered) return;
    this.hovered = mark;
    this.plot.redraw(false);
    this.options.onMark(mark, left);
  }

  private drawMarks(plot: uPlot): void {
    const { ctx, bbox } = plot;
    const { theme, marks, from, until } = this.options;
    const ratio = devicePixelRatio;
    const colors = { ok: theme.ok, warn: theme.warn, err: theme.err, info: theme.accent };
    ctx.save();
    for (const { time, tone } of marks) {
      if (time < from || time > until) continue;
      const x = Math.round(plot.valToPos(time, "x", true));
      ctx.strokeStyle = ctx.fillStyle = colors[tone];
      // A day has a hundred of them: only the one that is pointed at may cross the data.
      if (this.hovered?.time === time) {
        ctx.lineWidth = ratio;
        ctx.setLineDash([3 * ratio, 3 * ratio]);
        ctx.beginPath();
        ctx.moveTo(x, bbox.top);
        ctx.lineTo(x, bbox.top + bbox.height);
        ctx.stroke();
      }
      ctx.beginPath();
      ctx.moveTo(x - 4 * ratio, bbox.top - 6 * ratio);
      ctx.lineTo(x + 4 * ratio, bbox.top - 6 * ratio);
      ctx.lineTo(x, bbox.top);
      ctx.fill();
    }
    ctx.restore();
  }
}

function dataOf({ times, drawn }: Columns): uPlot.AlignedData {
  return [times, ...drawn];
}
