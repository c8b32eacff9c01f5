import { useEffect, useMemo, useRef } from "react";
import type { MapTheme } from "@/maps/colors";
import type { Columns } from "./data";
import classes from "./Graph.module.css";
import { type Mark, Plot, type PlotOptions } from "./plot";

export interface PlotAreaProps extends Omit<PlotOptions, "width" | "height" | "onMark"> {
  columns: Columns;
  height: number;
}

/** The drawing itself; with uPlot, it is loaded when the first graph is shown. */
export default function PlotArea(props: PlotAreaProps) {
  const { columns, height, theme, locale, unit, stacked, sync, compared, from, until, marks } = props;
  const node = useRef<HTMLDivElement>(null);
  const tip = useRef<HTMLDivElement>(null);
  const plot = useRef<Plot | null>(null);
  const latest = useRef(props);
  const names = props.names.join("\n");
  /** What makes another plot necessary; new points do not. */
  const shape = useMemo(
    () => ({ theme, locale, unit, stacked, sync, compared, names, height }),
    [theme, locale, unit, stacked, sync, compared, names, height],
  );

  useEffect(() => {
    latest.current = props;
  });

  useEffect(() => {
    const box = node.current!;
    plot.current = new Plot(box, latest.current.columns, {
      ...latest.current,
      width: Math.max(120, box.clientWidth),
      onCursor: (index) => latest.current.onCursor(index),
      onZoom: (start, end) => latest.current.onZoom(start, end),
      onReset: () => latest.current.onReset(),
      onMark: (mark, left) => showMark(tip.current, mark, left, box.clientWidth, shape.theme),
    });
    const watcher = new ResizeObserver(([entry]) => {
      const { width } = entry!.contentRect;
      if (width > 0) plot.current?.setSize(Math.max(120, Math.floor(width)), shape.height);
    });
    watcher.observe(box);
    return () => {
      watcher.disconnect();
      plot.current?.destroy();
      plot.current = null;
    };
  }, [shape]);

  useEffect(() => {
    plot.current?.setData(columns, from, until, marks);
  }, [columns, from, until, marks]);

  return (
    <div className={classes.plot}>
      <div ref={node} style={{ height }} />
      <div ref={tip} className={classes.tip} aria-hidden="true" />
    </div>
  );
}

function showMark(node: HTMLElement | null, mark: Mark | null, left: number, width: number, theme: MapTheme): void {
  if (!node) return;
  node.textContent = mark?.label ?? "";
  if (!mark) return;
  const right = left > width / 2;
  Object.assign(node.style, {
    left: right ? "auto" : `${left + 8}px`,
    right: right ? `${width - left + 8}px` : "auto",
    borderColor: theme.line,
  });
}
