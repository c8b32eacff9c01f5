import { read, type Row } from "@/api/read";

export type ProblemRow = Row<"/api/v2/problem">;
export type SilenceRow = Row<"/api/v2/silence">;

/** The server derives the problems this often, and the stream does not report them; ms. */
const DERIVED = 5000;
/** Silences begin and end by the clock; ms. */
const MINUTE = 60_000;

export const refresh = [["problem"], ["silence"]];

/** `label` selects clusters, as `site=berlin`. */
export const problemsQuery = (label = "") =>
  read("/api/v2/problem", { query: { label: label || undefined }, key: ["problem", label], every: DERIVED });

export const silencesQuery = () => read("/api/v2/silence", { key: ["silence"], every: MINUTE });
