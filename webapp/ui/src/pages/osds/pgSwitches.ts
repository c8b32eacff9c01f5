import { keepPreviousData } from "@tanstack/react-query";
import { keys } from "@/api/keys";
import { readResource, type Row } from "@/api/read";
import type { MapTheme } from "@/maps/colors";
import type { LegendEntry } from "@/maps/look";
import { PG_LEVELS, pgLevel, pgLook } from "@/maps/pgLook";

type OsdPgStateRow = Row<"/api/v2/cluster/{fsid}/osd_pg_state">;
/** What the switches need: not one OSD is named. */
export type PgWordCount = Pick<OsdPgStateRow, "id" | "osd_count">;

export const pgSwitchQueries = {
  counts: (fsid: string) =>
    readResource(fsid, "osd_pg_state", {
      query: { fields: "id,osd_count" },
      key: [...keys.resource(fsid, "osd_pg_state"), "counts"],
    }),

  /** The OSDs that serve placement groups in one of these states. */
  holders: (fsid: string, words: readonly string[]) => ({
    ...readResource(fsid, "osd_pg_state", {
      query: { fields: "id,osds", id__in: words.join(",") },
      key: [...keys.resource(fsid, "osd_pg_state"), "holders", words.join(",")],
    }),
    placeholderData: keepPreviousData,
  }),
};

/** One word of a state, as the state of a placement group that is well but for it. */
function stateOf(word: string): string {
  return word === "active" || word === "clean" ? "active+clean" : `active+clean+${word}`;
}

/** A switch for each state that occurs, the worst first; one that is on stays though it occurs no more. */
export function pgSwitches(rows: readonly PgWordCount[], chosen: readonly string[], theme: MapTheme): LegendEntry[] {
  const gone = chosen.filter((word) => !rows.some(({ id }) => id === word)).map((id) => ({ id, osd_count: 0 }));
  const rank = ({ id }: PgWordCount) => PG_LEVELS.indexOf(pgLevel(stateOf(id)));
  const all = [...rows, ...gone].toSorted((a, b) => rank(b) - rank(a) || a.id.localeCompare(b.id));
  const look = pgLook(
    all.map(({ id }) => stateOf(id)),
    theme,
    String,
  );
  return all.map(({ id, osd_count: count }, at) => {
    const { color, shape } = look.legend[look.entry[at]!]!;
    return { key: id, label: id, color, shape, count };
  });
}
