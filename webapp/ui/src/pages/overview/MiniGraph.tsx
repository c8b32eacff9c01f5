import { type PointerEvent, useId, useState } from "react";
import { useTranslation } from "react-i18next";
import { formatTick, formatTime, formatValue } from "@/graphs/units";
import classes from "./MiniGraph.module.css";

type Value = number | null | undefined;

interface Line {
  name: string;
  /** What it is at this moment, when that is known better than by the last point. null: it is not known. */
  now?: number | null;
  values: readonly Value[];
  /** On top of those before, where they are stacked. */
  drawn: readonly Value[];
}

interface Props {
  title: string;
  unit: string;
  /** Seconds since 1970. */
  from: number;
  until: number;
  times: readonly number[];
  /** At most two; the graphs page has the rest. */
  series: readonly Line[];
}

/** The picture's own units; it is stretched to the width that there is. */
const WIDTH = 600;
const HEIGHT = 100;

/** An hour at a glance: the newest values in large, and how it came to them. A hundredth of what uPlot weighs. */
export function MiniGraph({ title, unit, from, until, times, series }: Props) {
  const { t, i18n } = useTranslation("overview");
  const locale = i18n.language;
  const clip = useId();
  const [at, setAt] = useState<number | null>(null);
  const most = Math.max(0, ...series.flatMap(({ drawn }) => drawn.filter((value) => typeof value === "number")));
  const top = most > 0 ? most * 1.05 : 1;
  const x = (time: number) => ((time - from) / (until - from)) * WIDTH;
  const y = (value: number) => HEIGHT - (value / top) * HEIGHT;
  const shown = (line: Line) => (at === null ? present(line) : line.values[at]);
  const print = (value: Value) => (typeof value === "number" ? formatValue(rounded(value), unit, locale) : "–");

  const onMove = (event: PointerEvent<SVGSVGElement>) => {
    const box = event.currentTarget.getBoundingClientRect();
    const time = from + ((event.clientX - box.left) / box.width) * (until - from);
    let near = 0;
    times.forEach((one, place) => {
      if (Math.abs(one - time) < Math.abs(times[near]! - time)) near = place;
    });
    setAt(near);
  };

  return (
    <figure className={classes.figure} aria-label={title}>
      <dl className={classes.values}>
        {series.map((line, place) => (
          <div key={line.name} data-line={place}>
            <dt>{line.name}</dt>
            <dd>{print(shown(line))}</dd>
          </div>
        ))}
      </dl>
      <div className={classes.plot}>
        <span className={classes.top} aria-hidden="true">
          {most > 0 && formatValue(most, unit, locale)}
        </span>
        <svg
          viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
          preserveAspectRatio="none"
          role="img"
          aria-label={t("io.describe", {
            most: print(most),
            now: series.map((line) => `${line.name} ${print(present(line))}`).join(", "),
          })}
          onPointerMove={onMove}
          onPointerLeave={() => setAt(null)}
        >
          <clipPath id={clip}>
            <rect x="0" y="-2" width={WIDTH} height={HEIGHT + 4} />
          </clipPath>
          <path className={classes.grid} d={`M0 ${HEIGHT}H${WIDTH}M0 ${HEIGHT / 2}H${WIDTH}`} />
          <g clipPath={`url(#${clip})`}>
            {/* The sum first, so that what it is made of lies before it. */}
            {series.toReversed().map(({ name, drawn }, back) => {
              const paths = runs(drawn).map((run) =>
                run.map((place) => `${x(times[place]!).toFixed(1)} ${y(drawn[place]!).toFixed(1)}`),
              );
              return (
                <g key={name} data-line={series.length - 1 - back}>
                  {paths.map((points, run) => {
                    const first = points[0]!.split(" ")[0];
                    const last = points.at(-1)!.split(" ")[0];
                    return (
                      // oxlint-disable-next-line react/no-array-index-key -- runs have no name
                      <g key={run}>
                        <path
                          className={classes.area}
                          d={`M${first} ${HEIGHT}L${points.join("L")}L${last} ${HEIGHT}Z`}
                        />
                        <path
                          className={classes.line}
                          d={points.length > 1 ? `M${points.join("L")}` : `M${points[0]}h1`}
                        />
                      </g>
                    );
                  })}
                </g>
              );
            })}
          </g>
          {at !== null && <path className={classes.cursor} d={`M${x(times[at]!)} 0V${HEIGHT}`} />}
        </svg>
      </div>
      <div className={classes.times} aria-hidden="true">
        <span>{formatTick(from, 60, locale, undefined)}</span>
        <span>{at === null ? "" : formatTime(times[at]!)}</span>
        <span>{formatTick(until, 60, locale, undefined)}</span>
      </div>
    </figure>
  );
}

/** A tenth of an operation is enough to know at a glance. */
function rounded(value: number): number {
  return value < 100 ? Math.round(value * 10) / 10 : value;
}

function present({ now, values }: Line): Value {
  return now !== undefined ? now : values.findLast((value) => typeof value === "number");
}

/** Places of values without a gap between them. */
function runs(values: readonly Value[]): number[][] {
  const found: number[][] = [];
  let open: number[] | null = null;
  values.forEach((value, place) => {
    if (value === undefined) return;
    if (value === null) open = null;
    else if (open) open.push(place);
    else found.push((open = [place]));
  });
  return found;
}
