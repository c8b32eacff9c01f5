import { useCallback, useMemo, useState } from "react";
import { list, text, useUrlState } from "@/app/urlState";

/** What filtering and sorting need of a column. */
export interface SortableColumn<T> {
  key: string;
  /** What the column is sorted and filtered by; a column without it is neither. */
  sort?: (row: T) => string | number;
}

export interface Order {
  key: string;
  down: boolean;
}

export interface TableState {
  find: string;
  order: Order | null;
  selected: readonly string[];
}

/** In the address: `find`, `sort` (`-` before the column turns it round) and `sel`. */
const SEARCH = { find: text(), sort: text(), sel: list() };

/** The state of a page's main table, which is in the address, or of another one, which is not. */
export function useTableState(inUrl: boolean): [TableState, (change: Partial<TableState>) => void] {
  const [url, setUrl] = useUrlState(SEARCH);
  const [own, setOwn] = useState<TableState>({ find: "", order: null, selected: [] });
  const change = useCallback(
    (next: Partial<TableState>) => {
      if (!inUrl) {
        setOwn((known) => ({ ...known, ...next }));
        return;
      }
      setUrl({
        ...(next.find === undefined ? {} : { find: next.find }),
        ...(next.order === undefined ? {} : { sort: writeOrder(next.order) }),
        ...(next.selected === undefined ? {} : { sel: [...next.selected] }),
      });
    },
    [inUrl, setUrl],
  );
  const state = useMemo(
    () => (inUrl ? { find: url.find, order: readOrder(url.sort), selected: url.sel } : own),
    [inUrl, url, own],
  );
  return [state, change];
}

export function readOrder(sort: string): Order | null {
  if (!sort) return null;
  return sort.startsWith("-") ? { key: sort.slice(1), down: true } : { key: sort, down: false };
}

export function writeOrder(order: Order | null): string {
  return order ? `${order.down ? "-" : ""}${order.key}` : "";
}

/** Up, down, as it came. */
export function toggled(order: Order | null, key: string): Order | null {
  if (order?.key !== key) return { key, down: false };
  return order.down ? null : { key, down: true };
}

/** Whether each word of the filter is in one of the row's columns. */
export function matches<T>(row: T, columns: readonly SortableColumn<T>[], find: string): boolean {
  const cells = columns.flatMap((column) => (column.sort ? [String(column.sort(row)).toLowerCase()] : []));
  return find
    .toLowerCase()
    .split(/\s+/)
    .every((word) => cells.some((cell) => cell.includes(word)));
}

export function sortRows<T>(
  rows: readonly T[],
  columns: readonly SortableColumn<T>[],
  order: Order | null,
  locale: string,
): readonly T[] {
  const by = columns.find((column) => column.key === order?.key)?.sort;
  if (!by || !order) return rows;
  const collator = new Intl.Collator(locale, { numeric: true });
  const sign = order.down ? -1 : 1;
  return rows.toSorted((a, b) => {
    const [x, y] = [by(a), by(b)];
    const difference = typeof x === "number" && typeof y === "number" ? x - y : collator.compare(String(x), String(y));
    return sign * difference;
  });
}

/** The row that the keys are about: rows come, go and change places under it. */
export interface Cursor {
  key: string;
  /** Where it stood when it was chosen. */
  index: number;
}

/** Where the cursor's row stands now; -1 when it is gone, or there is no cursor. */
export function placeOf<T>(cursor: Cursor | null, rows: readonly T[], rowKey: (row: T) => string | number): number {
  if (!cursor) return -1;
  const still = rows[cursor.index];
  if (still && String(rowKey(still)) === cursor.key) return cursor.index;
  return rows.findIndex((row) => String(rowKey(row)) === cursor.key);
}

/** A step from where the cursor's row stands (`at`), or from the gap that it left. */
export function nextPlace(cursor: Cursor | null, at: number, step: 1 | -1, length: number): number {
  const gap = cursor ? cursor.index - (step > 0 ? 1 : 0) : -1;
  return Math.max(0, Math.min(length - 1, (at < 0 ? gap : at) + step));
}
