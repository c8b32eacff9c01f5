import type { Action } from "@/api/action";
import { command } from "@/api/resources";

export const PG_COMMANDS = ["scrub", "deep_scrub", "repair"] as const;
export type PgCommand = (typeof PG_COMMANDS)[number];

export function pgCommand(fsid: string, id: string, verb: PgCommand): Action {
  return command(fsid, "pg", id, verb);
}
