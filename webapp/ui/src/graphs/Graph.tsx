import { Skeleton } from "@mantine/core";
import { lazy, Suspense, useCallback, useMemo, useRef } from "react";
import { useTranslation } from "react-i18next";
import { NeedsAgent } from "@/components/NeedsNote";
import type { MapTheme } from "@/maps/colors";
import { columnsOf, drawnFrom, drawnUntil, type GraphData, type GraphLine, numbersOf } from "./data";
import classes from "./Graph.module.css";
import { lineColor, lineDash } from "./lines";
import type { Mark } from "./plot";
import { formatTime, formatValue } from "./units";

const PlotArea = lazy(() => import("./PlotArea"));

interface Props {
  title: string;
  data: GraphData;
  /** The same of the period before, moved to where this one is. */
  before?: readonly GraphLine[];
  /** Translates a legend from the API. */
  name: (legend: string) => string;
  theme: MapTheme;
  marks: readonly Mark[];
  /** Graphs with the same name share the crosshair. */
  sync: string;
  height?: number;
  onZoom: (from: number, until: number) => void;
  onReset: () => void;
}

/**
 * Series over time, with a table of the same in numbers. Under the pointer (of any graph with the
 * same `sync`) the table shows the values of that moment.
 */
export function Graph(props: Props) {
  const { title, data, before, name, theme, marks, sync, height = 170, onZoom, onReset } = props;
  const { t, i18n } = useTranslation("graph");
  const locale = i18n.language;
  const table = useRef<HTMLTableElement>(null);
  const when = useRef<HTMLSpanElement>(null);
  const column = useRef<HTMLTableCellElement>(null);

  const { columns, names, compared } = useMemo(() => {
    const own = data.series;
    const old = before ?? [];
    return {
      columns: columnsOf([...own, ...old], data.kind === "stacked" && old.length === 0),
      names: [
        ...own.map(({ legend }) => name(legend)),
        ...old.map(({ legend }) => t("before", { name: name(legend) })),
      ],
      compared: old.length,
    };
  }, [data, before, name, t]);
  const numbers = useMemo(() => columns.values.map(numbersOf), [columns]);
  const print = useCallback(
    (value: number | null | undefined) => (typeof value === "number" ? formatValue(value, data.unit, locale) : "–"),
    [data.unit, locale],
  );

  /** Written past React, once a frame: the pointer moves often, and over all graphs at once. */
  const cursor = useRef<{ index: number | null; frame: number }>({ index: null, frame: 0 });
  const write = useCallback(() => {
    const at = cursor.current.index;
    cursor.current.frame = 0;
    table.current?.querySelectorAll<HTMLElement>("[data-now]").forEach((cell, row) => {
      cell.textContent = print(at === null ? numbers[row]?.last : columns.values[row]?.[at]);
    });
    if (column.current) column.current.textContent = t(at === null ? "last" : "here");
    if (when.current) when.current.textContent = at === null ? "" : formatTime(columns.times[at] ?? 0);
  }, [columns, numbers, print, t]);
  const onCursor = useCallback(
    (index: number | null) => {
      const { current } = cursor;
      if (current.index === index) return;
      current.index = index;
      if (current.frame === 0) current.frame = requestAnimationFrame(write);
    },
    [write],
  );

  if (!data.series.some(({ values }) => values.some((value) => value !== null))) {
    if (data.needs_agent) {
      return (
        <NeedsAgent>{data.needs_cap ? t("needsAgentOrCap", { cap: data.needs_cap }) : t("needsAgent")}</NeedsAgent>
      );
    }
    return (
      <p className={classes.nothing} style={{ minHeight: height }}>
        {data.message || t("noData")}
      </p>
    );
  }
  return (
    <figure className={classes.figure} aria-label={t("label", { title, count: names.length })}>
      <Suspense fallback={<Skeleton height={height} />}>
        <PlotArea
          columns={columns}
          names={names}
          compared={compared}
          height={height}
          theme={theme}
          locale={locale}
          unit={data.unit}
          format={(value) => formatValue(value, data.unit, locale)}
          stacked={data.kind === "stacked" && compared === 0}
          from={drawnFrom(columns, data.from, data.until)}
          until={drawnUntil(columns, data.until)}
          sync={sync}
          marks={marks}
          onCursor={onCursor}
          onZoom={onZoom}
          onReset={onReset}
        />
      </Suspense>
      {/* Focusable, so that a long table can be scrolled with the keyboard. */}
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex */}
      <div className={classes.numbers} tabIndex={0} role="group" aria-label={t("numbers", { title })}>
        <table ref={table}>
          <thead>
            <tr>
              <th scope="col">
                <span ref={when} className={classes.when} />
                <span className="calamari-hidden">{t("series")}</span>
              </th>
              <th scope="col" ref={column}>
                {t("last")}
              </th>
              <th scope="col" data-less>
                {t("min")}
              </th>
              <th scope="col">{t("mean")}</th>
              <th scope="col">{t("max")}</th>
            </tr>
          </thead>
          <tbody>
            {names.map((each, at) => (
              <tr key={each}>
                <th scope="row" title={each}>
                  <Line at={at} own={names.length - compared} theme={theme} />
                  {each}
                </th>
                <td data-now>{print(numbers[at]!.last)}</td>
                <td data-less>{print(numbers[at]!.min)}</td>
                <td>{print(numbers[at]!.mean)}</td>
                <td>{print(numbers[at]!.max)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </figure>
  );
}

function Line({ at, own, theme }: { at: number; own: number; theme: MapTheme }) {
  const old = at >= own;
  const place = old ? at - own : at;
  return (
    <svg width="16" height="8" viewBox="0 0 16 8" aria-hidden="true" focusable="false">
      <path
        d="M0 4h16"
        stroke={lineColor(place, theme)}
        strokeOpacity={old ? 0.6 : 1}
        strokeWidth="2.5"
        strokeDasharray={old ? "4 4" : lineDash(place, theme).join(" ")}
      />
    </svg>
  );
}
