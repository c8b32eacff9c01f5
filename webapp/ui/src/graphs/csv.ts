import { columnsOf, type GraphData } from "./data";

/** Excel needs this mark to read UTF-8. */
const BYTE_ORDER_MARK = "\uFEFF";

/** Returns a graph's points as CSV, with a row for each time in UTC. A gap is an empty cell. */
export function csvOf({ series, unit }: GraphData): string {
  const { times, values } = columnsOf(series, false);
  const header = ["time", ...series.map(({ legend }) => textCell(unit ? `${legend} (${unit})` : legend))];
  const rows = times.map((time, at) => [
    new Date(time * 1000).toISOString(),
    ...values.map((column) => column[at] ?? ""),
  ]);
  return BYTE_ORDER_MARK + [header, ...rows].map((row) => `${row.join(",")}\r\n`).join("");
}

/**
 * Quotes the name of a pool or image so that no spreadsheet takes it for a formula. That includes one
 * which splits the cells at semicolons or tabs.
 */
function textCell(text: string): string {
  const inert = text.replaceAll(/(^|[;\t\r\n])(?=[\s"]*[=+\-@])/g, "$1'");
  return `"${inert.replaceAll('"', '""')}"`;
}
