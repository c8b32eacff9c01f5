import { Checkbox } from "@mantine/core";
import { useVirtualizer } from "@tanstack/react-virtual";
import { type KeyboardEvent, type ReactNode, useCallback, useEffect, useMemo, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { usePreferences } from "@/app/preferences";
import { Icon } from "@/icons";
import classes from "./DataTable.module.css";
import { type RowAction, RowMenu } from "./RowMenu";
import {
  type Cursor,
  matches,
  nextPlace,
  type Order,
  placeOf,
  type SortableColumn,
  sortRows,
  toggled,
  useTableState,
} from "./tableState";
import { TableToolbar } from "./TableToolbar";
import { type Tree, treeKey, unfolded } from "./tree";
import { TreeCell } from "./TreeCell";
import { useRowKeys } from "./useRowKeys";

export interface Column<T> extends SortableColumn<T> {
  title: string;
  cell: (row: T) => ReactNode;
  /** Numbers stand on the right. */
  end?: boolean;
  /** It holds sentences, and gets most of the table's width. */
  wide?: boolean;
  /** The title is for screen readers only. */
  titleHidden?: boolean;
  /** Left out where the screen is narrow. */
  optional?: boolean;
  /** Hidden until somebody chooses it in the column menu. */
  extra?: boolean;
  /** With `remote`: the field that the server sorts by. */
  field?: string;
}

/** Paginated rows: the server sorts and filters, the table fetches more. */
export interface Remote {
  /** Rows that there are in all, when known. */
  total?: number;
  hasMore: boolean;
  loading: boolean;
  loadMore: () => void;
}

export interface TableProps<T> {
  caption: string;
  columns: Column<T>[];
  rows: readonly T[];
  rowKey: (row: T) => string | number;
  /** Shown when there is no row at all. */
  empty: ReactNode;
  /** Height from which the table scrolls by itself, CSS. */
  maxHeight?: string;
  /**
   * The one table that a page is about: it has a filter, a column menu, keys (j k x Enter /), and
   * its filter, order and selection are in the address. Its columns are remembered by this name.
   */
  main?: string;
  /** Name of a row, for its checkbox and menu. */
  rowName?: (row: T) => string;
  /** What Enter does. */
  onOpen?: (row: T) => void;
  /** The menu at the end of a row. */
  actions?: (row: T) => RowAction[];
  /** Bulk actions; makes rows selectable. */
  bulk?: (rows: T[]) => RowAction[];
  /** More filters, beside the table's own. */
  toolbar?: ReactNode;
  remote?: Remote;
  tree?: Tree<T>;
}

/** Long tables keep only the rows on the screen (and a few around) in the document. */
const VIRTUAL_FROM = 100;
const ROW_HEIGHT = { comfortable: 38, compact: 28 } as const;
const NONE: readonly string[] = [];

export function DataTable<T>(props: TableProps<T>) {
  const { caption, columns, rows, rowKey, empty, main, rowName, actions, bulk, remote, tree } = props;
  const { t, i18n } = useTranslation();
  const { density, hidden } = usePreferences();
  const [state, setState] = useTableState(main !== undefined);
  const scroller = useRef<HTMLDivElement>(null);
  const [cursor, setCursor] = useState<Cursor | null>(null);

  const hiddenHere = main === undefined ? NONE : hidden[main];
  const shownColumns = useMemo(
    () => columns.filter((column) => (hiddenHere ? !hiddenHere.includes(column.key) : !column.extra)),
    [columns, hiddenHere],
  );
  const local = remote === undefined;
  const found = useMemo(
    () => (local && state.find ? rows.filter((row) => matches(row, columns, state.find)) : rows),
    [local, rows, columns, state.find],
  );
  const ordered = useMemo(
    () => (local ? sortRows(found, columns, state.order, i18n.language) : found),
    [local, found, columns, state.order, i18n.language],
  );
  const plain = tree === undefined || state.find !== "" || state.order !== null;
  const grown = useMemo(() => (plain ? null : unfolded(ordered, rowKey, tree)), [plain, ordered, rowKey, tree]);
  const shown = grown ? grown.rows : ordered;
  const selected = useMemo(() => new Set(state.selected), [state.selected]);
  const chosen = useMemo(
    () => (bulk ? rows.filter((row) => selected.has(String(rowKey(row)))) : []),
    [bulk, rows, selected, rowKey],
  );

  const virtual = shown.length > VIRTUAL_FROM;
  const virtualizer = useVirtualizer({
    count: virtual ? shown.length : 0,
    getScrollElement: () => scroller.current,
    estimateSize: () => ROW_HEIGHT[density],
    overscan: 8,
  });
  const window = virtualizer.getVirtualItems();
  const before = virtual ? (window[0]?.start ?? 0) : 0;
  const last = window.at(-1);
  const after = virtual && last ? virtualizer.getTotalSize() - last.end : 0;
  const drawn: { row: T; index: number }[] = virtual
    ? window.map(({ index }) => ({ row: shown[index]!, index }))
    : shown.map((row, index) => ({ row, index }));

  const menus = drawn.map(({ row }) => actions?.(row));

  const lastDrawn = drawn.at(-1)?.index ?? -1;
  useEffect(() => {
    if (remote?.hasMore && !remote.loading && lastDrawn >= shown.length - 20) remote.loadMore();
  }, [remote, lastDrawn, shown.length]);

  const select = useCallback(
    (keys: readonly string[], on: boolean) => {
      const next = new Set(state.selected);
      for (const key of keys) {
        if (on) next.add(key);
        else next.delete(key);
      }
      setState({ selected: [...next] });
    },
    [state.selected, setState],
  );

  const { onOpen } = props;
  const at = placeOf(cursor, shown, rowKey);
  const goTo = (next: number) => {
    const row = shown[next];
    if (!row) return;
    setCursor({ key: String(rowKey(row)), index: next });
    if (virtual) virtualizer.scrollToIndex(next);
    // At once, so that an Enter that follows is the row's; and again when it has been drawn.
    focusRow(scroller.current, next);
    requestAnimationFrame(() => focusRow(scroller.current, next));
  };
  useRowKeys(main !== undefined, {
    move: (step) => goTo(nextPlace(cursor, at, step, shown.length)),
    toggle: () => {
      const row = shown[at];
      if (row && bulk) select([String(rowKey(row))], !selected.has(String(rowKey(row))));
    },
    open: () => {
      const row = shown[at];
      if (row) onOpen?.(row);
    },
    edit: menus.some((list) => list?.some(edits))
      ? () => {
          const row = shown[at];
          // Back to the row, where the keys go on.
          if (row)
            actions?.(row)
              .find(edits)
              ?.run(document.activeElement as HTMLElement | null);
        }
      : undefined,
  });

  /** Of a tree: the keys of a row that has the focus itself. */
  const onRowKey = (event: KeyboardEvent<HTMLTableRowElement>, index: number) => {
    const done = grown && event.target === event.currentTarget && treeKey(event.key, index, grown.branches);
    if (!done) return;
    event.preventDefault();
    if ("to" in done) goTo(done.to);
    else tree?.onFold(String(rowKey(shown[index]!)), done.fold);
  };

  const span = shownColumns.length + (bulk ? 1 : 0) + (actions ? 1 : 0);
  const keys = useMemo(() => (bulk ? shown.map((row) => String(rowKey(row))) : NONE), [bulk, shown, rowKey]);
  const all = keys.length > 0 && keys.every((key) => selected.has(key));
  return (
    <div className={classes.box}>
      {main !== undefined && (
        <TableToolbar
          name={main}
          caption={caption}
          columns={columns}
          find={state.find}
          onFind={(find) => setState({ find })}
          shown={shown.length}
          total={remote ? remote.total : rows.length}
          selected={chosen.length}
          bulk={chosen.length > 0 && bulk ? bulk(chosen) : NO_ACTIONS}
          onClear={() => setState({ selected: [] })}
        >
          {props.toolbar}
        </TableToolbar>
      )}
      {/* Focusable, so that it can be scrolled with the keyboard. */}
      <div
        ref={scroller}
        className={classes.scroller}
        style={{ maxHeight: props.maxHeight ?? (main === undefined ? "24rem" : "max(20rem, calc(100dvh - 13rem))") }}
        // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex
        tabIndex={0}
        role="group"
        aria-label={caption}
      >
        <table
          className={classes.table}
          role={grown ? "treegrid" : undefined}
          aria-rowcount={(remote?.total ?? shown.length) + 1}
          aria-label={caption}
        >
          <thead className={classes.head}>
            <tr>
              {bulk && (
                <th scope="col" className={classes.check}>
                  <Checkbox
                    size="xs"
                    aria-label={t("table.selectAll")}
                    checked={all}
                    indeterminate={!all && chosen.length > 0}
                    onChange={() => select(keys, !all)}
                  />
                </th>
              )}
              {shownColumns.map((column) => (
                <Heading
                  key={column.key}
                  column={column}
                  order={state.order}
                  sortable={local ? column.sort !== undefined : column.field !== undefined}
                  onSort={() => setState({ order: toggled(state.order, column.key) })}
                />
              ))}
              {actions && (
                <th scope="col" data-end data-menu>
                  <span className="calamari-hidden">{t("table.actions")}</span>
                </th>
              )}
            </tr>
          </thead>
          <tbody>
            {before > 0 && <Spacer height={before} columns={span} />}
            {drawn.map(({ row, index }, place) => {
              const key = String(rowKey(row));
              const list = menus[place];
              const branch = grown?.branches[index];
              return (
                <tr
                  key={key}
                  aria-rowindex={index + 2}
                  data-index={index}
                  ref={virtual ? virtualizer.measureElement : undefined}
                  data-selected={selected.has(key) || undefined}
                  data-cursor={index === at || undefined}
                  aria-level={branch && branch.depth + 1}
                  aria-expanded={branch?.holds ? branch.open : undefined}
                  tabIndex={branch && index === Math.max(at, 0) ? 0 : -1}
                  onKeyDown={branch && ((event) => onRowKey(event, index))}
                >
                  {bulk && (
                    <td className={classes.check}>
                      <Checkbox
                        size="xs"
                        aria-label={t("table.select", { name: rowName?.(row) ?? key })}
                        checked={selected.has(key)}
                        onChange={(event) => select([key], event.currentTarget.checked)}
                      />
                    </td>
                  )}
                  {shownColumns.map((column, number) => (
                    <td
                      key={column.key}
                      data-end={column.end || undefined}
                      data-optional={column.optional || undefined}
                    >
                      {branch && number === 0 ? (
                        <TreeCell branch={branch} onFold={(fold) => tree?.onFold(key, fold)}>
                          {column.cell(row)}
                        </TreeCell>
                      ) : (
                        column.cell(row)
                      )}
                    </td>
                  ))}
                  {list && (
                    <td data-end data-menu>
                      {list.length > 0 && <RowMenu name={rowName?.(row) ?? key} actions={list} />}
                    </td>
                  )}
                </tr>
              );
            })}
            {after > 0 && <Spacer height={after} columns={span} />}
            {shown.length === 0 && !remote?.loading && (
              <tr>
                <td colSpan={span} className={classes.empty}>
                  {rows.length === 0 && !(remote && state.find) ? empty : t("table.noMatch")}
                </td>
              </tr>
            )}
            {remote?.loading && (
              <tr>
                <td colSpan={span} className={classes.empty}>
                  <span role="status">{t("table.loadingMore")}</span>
                </td>
              </tr>
            )}
          </tbody>
        </table>
      </div>
    </div>
  );
}

const NO_ACTIONS: RowAction[] = [];
/** The pencil is what changes the row itself, whatever a page calls it. */
const edits = ({ icon }: RowAction) => icon === "edit";

function focusRow(scroller: HTMLElement | null, index: number): void {
  const row = scroller?.querySelector<HTMLElement>(`tr[data-index="${index}"]`);
  row?.focus({ preventScroll: true });
  row?.scrollIntoView({ block: "nearest" });
}

interface HeadingProps<T> {
  column: Column<T>;
  order: Order | null;
  sortable: boolean;
  onSort: () => void;
}

function Heading<T>({ column, order, sortable, onSort }: HeadingProps<T>) {
  const { t } = useTranslation();
  const sorting = order?.key === column.key ? (order.down ? "descending" : "ascending") : undefined;
  return (
    <th
      scope="col"
      aria-sort={sortable ? (sorting ?? "none") : undefined}
      data-wide={column.wide || undefined}
      data-end={column.end || undefined}
      data-optional={column.optional || undefined}
    >
      {sortable ? (
        <button
          type="button"
          className={classes.sort}
          data-active={sorting !== undefined || undefined}
          onClick={onSort}
          title={t("sortBy", { column: column.title })}
        >
          {column.title}
          <Icon name={sorting === "ascending" ? "up" : sorting ? "down" : "sort"} size={12} />
        </button>
      ) : (
        <span className={column.titleHidden ? "calamari-hidden" : undefined}>{column.title}</span>
      )}
    </th>
  );
}

function Spacer({ height, columns }: { height: number; columns: number }) {
  return (
    <tr aria-hidden="true">
      <td colSpan={columns} style={{ height, padding: 0, border: 0 }} />
    </tr>
  );
}

/** A column that the server sorts by `field`. Phones leave it out unless `more` says otherwise. */
export function serverColumn<T>(
  field: string,
  title: string,
  cell: Column<T>["cell"],
  more?: Partial<Column<T>>,
): Column<T> {
  return { key: field, field, title, cell, optional: true, ...more };
}

/** A column that shows a value as it is, and is sorted and filtered by it. */
export function plainColumn<T>(
  key: string,
  title: string,
  value: (row: T) => string | number | null | undefined,
  more?: Partial<Column<T>>,
): Column<T> {
  return { key, title, cell: value, sort: (row) => value(row) ?? "", ...more };
}

/** A column of amounts, which `write` formats. An unknown one leaves its cell empty, and sorts before zero. */
export function numberColumn<T>(
  key: string,
  title: string,
  value: (row: T) => number | null | undefined,
  write: (value: number) => string,
  more?: Partial<Column<T>>,
): Column<T> {
  const cell = (row: T) => {
    const known = value(row);
    return known == null ? null : write(known);
  };
  return { key, title, cell, sort: (row) => value(row) ?? -1, end: true, ...more };
}
