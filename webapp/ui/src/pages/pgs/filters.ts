import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { flag, list, order, text, useUrlState } from "@/app/urlState";
import type { Look } from "@/maps/look";
import { pgLevel } from "@/maps/pgLook";
import { type PgCells, pgidOf, pgQueries } from "./data";

/**
 * What the map and the table are narrowed by. `state`: a word of the state, or `stuck`; `show`: levels
 * of the legend; `find`, `sort` and `sel` are the table's own.
 */
const SEARCH = {
  pool: text(),
  osd: text(),
  state: text(),
  show: list(),
  only: flag(),
  find: text(),
  sort: order(["pool", "state", "last_scrub", "last_deep_scrub", "objects", "bytes"]),
  sel: list(),
};

/** Maximum number of pgids in a query, to limit the URL's length. */
export const MOST_NAMED = 500;

export function useFilters() {
  return useUrlState(SEARCH);
}

type Filters = ReturnType<typeof useFilters>[0];

/** Placement groups that are not at rest, which one looks for most. All others that occur follow. */
const SOUGHT = [
  "degraded",
  "undersized",
  "inconsistent",
  "backfill_toofull",
  "recovery_unfound",
  "down",
  "incomplete",
  "stale",
  "peering",
  "remapped",
  "backfilling",
  "backfill_wait",
  "recovering",
  "recovery_wait",
  "scrubbing",
];
const USUAL = new Set(["active", "clean"]);

/** Words of states to choose from: those that are sought, and those that occur. */
export function stateWords(counts: ReadonlyMap<string, number>): string[] {
  const others = [...counts.keys()].filter((word) => !SOUGHT.includes(word) && !USUAL.has(word)).toSorted();
  return [...SOUGHT, ...others, ...USUAL];
}

const isOsd = (osd: string) => /^\d{1,9}$/.test(osd);

/** A pgid, or the beginning of one. */
const isPgid = (find: string) => /^\d+(\.[\da-f]*)?$/.test(find);

/** The words of the API that mean the filters, for the list. */
export function useListWords(filters: Filters, cells: PgCells | undefined): Record<string, string | undefined> {
  const { pool, osd, state, show, only, find, sort, sel } = filters;
  // The server knows states, not our levels: those of the level that occur.
  const shown = useMemo(
    () =>
      show.length && cells
        ? [...new Set(cells.states)]
            .filter((one) => show.includes(pgLevel(one)))
            .toSorted()
            .join(",") || "none"
        : undefined,
    [show, cells],
  );
  const sought = find.trim().toLowerCase();
  return useMemo(
    () => ({
      stats: "true",
      sort: sort || undefined,
      pool: pool || undefined,
      osd: isOsd(osd) ? osd : undefined,
      stuck: state === "stuck" ? "true" : undefined,
      state: state && state !== "stuck" ? state : undefined,
      state__in: shown,
      state__contains: sought && !isPgid(sought) ? sought : undefined,
      id__startswith: sought && isPgid(sought) ? sought : undefined,
      id__in: only && sel.length && sel.length <= MOST_NAMED ? sel.join(",") : undefined,
    }),
    [pool, osd, state, shown, sought, sort, only, sel],
  );
}

/** Whether the filters show a cell; null while they show all of them. */
export function useBright(
  fsid: string,
  filters: Filters,
  cells: PgCells,
  look: Look,
): ((cell: number) => boolean) | null {
  const { pool, osd, state, show, find } = filters;
  const asked = isOsd(osd) || state === "stuck";
  // The states do not show which these are: the server is queried.
  const ids = useQuery({
    ...pgQueries.ids(fsid, {
      pool: pool || undefined,
      osd: isOsd(osd) ? osd : undefined,
      stuck: state === "stuck" ? "true" : undefined,
    }),
    enabled: asked,
  }).data?.data;
  return useMemo(() => {
    const sought = find.trim().toLowerCase();
    if (!asked && !state && !show.length && !sought) return null;
    const known = asked && ids ? new Set(ids.map(({ id }) => id)) : null;
    return (cell: number) => {
      const own = cells.states[cell] ?? "";
      return (
        (!show.length || show.includes(look.legend[look.entry[cell]!]!.key)) &&
        (!state || state === "stuck" || own.split("+").includes(state)) &&
        (!sought || (isPgid(sought) ? pgidOf(cells, cell).startsWith(sought) : own.includes(sought))) &&
        (!known || known.has(pgidOf(cells, cell)))
      );
    };
  }, [asked, ids, state, show, find, cells, look]);
}
