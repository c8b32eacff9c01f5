/** Values as people read them, by the units of the metrics' catalogue. */

import { formatFull } from "@/format/age";
import { writeBytes } from "@/format/bytes";
import { dateFormat, numberFormat } from "@/format/intl";

const BINARY = ["", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"];

function plain(value: number, locale: string, digits = 3): string {
  return numberFormat(locale, { maximumSignificantDigits: digits }).format(value);
}

function bytes(value: number, locale: string): string {
  const size = Math.abs(value);
  const power = size < 1 ? 0 : Math.min(BINARY.length - 1, Math.floor(Math.log2(size) / 10));
  return `${plain(value / 1024 ** power, locale)} ${BINARY[power]}B`;
}

function compact(value: number, locale: string): string {
  if (Math.abs(value) < 10_000) return plain(value, locale, Math.abs(value) >= 1000 ? 4 : 3);
  return numberFormat(locale, { notation: "compact", maximumSignificantDigits: 3 }).format(value);
}

/** Seconds in the unit that leaves one to three digits before the point. */
function seconds(value: number, locale: string): string {
  const size = Math.abs(value);
  if (size === 0 || (size >= 1 && size < 120)) return `${plain(value, locale)} s`;
  if (size >= 2 * 86_400) return `${plain(value / 86_400, locale)} d`;
  if (size >= 2 * 3600) return `${plain(value / 3600, locale)} h`;
  if (size >= 120) return `${plain(value / 60, locale)} min`;
  if (size >= 0.001) return `${plain(value * 1000, locale)} ms`;
  return `${plain(value * 1e6, locale)} µs`;
}

/** A value with its unit; units that are mere counts ("objects") are left out. */
export function formatValue(value: number, unit: string, locale: string): string {
  switch (unit) {
    case "bytes":
      return bytes(value, locale);
    case "bytes/s":
      return `${bytes(value, locale)}/s`;
    case "seconds":
      return seconds(value, locale);
    case "milliseconds":
      return seconds(value / 1000, locale);
    case "minutes":
      return seconds(value * 60, locale);
    case "days":
      return `${plain(value, locale)} d`;
    case "percent":
      return `${plain(value, locale)} %`;
    case "ratio":
      return numberFormat(locale, { style: "percent", maximumSignificantDigits: 3 }).format(value);
    default:
      return unit.endsWith("/s") ? `${compact(value, locale)}/s` : compact(value, locale);
  }
}

/** What people type a value in; `factor` of them are one of the catalogue's unit. */
export function typedIn(unit: string): {
  name: "percent" | "milliseconds" | "bytes" | "byteRate" | "minutes" | "days" | "rate" | "count";
  factor: number;
} {
  switch (unit) {
    case "ratio":
      return { name: "percent", factor: 100 };
    case "percent":
      return { name: "percent", factor: 1 };
    case "seconds":
      return { name: "milliseconds", factor: 1000 };
    case "minutes":
    case "days":
      return { name: unit, factor: 1 };
    case "bytes":
      return { name: "bytes", factor: 1 };
    case "bytes/s":
      return { name: "byteRate", factor: 1 };
    default:
      return { name: unit.endsWith("/s") ? "rate" : "count", factor: 1 };
  }
}

/** For a field that is edited: exact. */
export function writeTyped(value: number, unit: string): string {
  if (unit.startsWith("bytes")) return writeBytes(value) || "0";
  return String(neat(value * typedIn(unit).factor));
}

/** What was typed, in the catalogue's unit. */
export function readTyped(value: number, unit: string): number {
  return neat(value / typedIn(unit).factor);
}

/** Without floating-point noise. */
function neat(value: number): number {
  return Number(value.toPrecision(12));
}

/** Distances of the lines of an axis, in the unit's own roundness; null: powers of ten do. */
export function axisSteps(unit: string): number[] | null {
  if (!unit.startsWith("bytes")) return null;
  return Array.from({ length: 60 }, (_, power) => 2 ** power);
}

/** A range for the axis that begins with zero, unless values are below it. */
export function axisRange(least: number | null, most: number | null): [number, number] {
  if (least === null || most === null) return [0, 1];
  const low = Math.min(0, least);
  const high = Math.max(low, most);
  if (high === low) return [low, low + 1];
  return [low === 0 ? 0 : low - (high - low) * 0.05, high + (high - low) * 0.08];
}

/** Moments below a graph; `step`: seconds from one to the next. */
export function formatTick(time: number, step: number, locale: string, before: number | undefined): string {
  const at = new Date(time * 1000);
  const day = dateFormat(locale, { month: "short", day: "numeric" });
  if (step >= 300 * 86_400) return String(at.getFullYear());
  if (step >= 86_400) return day.format(at);
  const newDay = before !== undefined && new Date(before * 1000).toDateString() !== at.toDateString();
  if (newDay) return day.format(at);
  return dateFormat(locale, {
    hour: "2-digit",
    minute: "2-digit",
    ...(step < 60 ? { second: "2-digit" } : {}),
    hourCycle: "h23",
  }).format(at);
}

export function formatTime(time: number): string {
  return formatFull(time * 1000);
}
