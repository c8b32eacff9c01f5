import { keys } from "./keys";
import { read, type Row } from "./read";
import { SELDOM } from "./status";

export type FleetRow = Row<"/api/v2/fleet">;
export type Concern = FleetRow["concerns"][number];

/** The fleet with only this cluster. */
export const summaryQuery = (fsid: string) =>
  read("/api/v2/fleet", { query: { cluster: fsid }, key: keys.summary(fsid), every: SELDOM });

/** Returns what counts for a cluster's verdict, the worst first. */
export function activeConcerns(row: FleetRow): Concern[] {
  return row.concerns.filter(({ folded }) => !folded);
}
