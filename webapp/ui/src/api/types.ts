/** Rows of the API by the names the UI uses; their shapes come from the generated schema. */

import type { components, paths } from "./schema";

type Json<P extends keyof paths, V extends "get" | "post" | "patch", S extends number> = paths[P] extends {
  [verb in V]: { responses: { [status in S]: { content: { "application/json": infer T } } } };
}
  ? T
  : never;

type Row<T> = T extends (infer R)[] ? R : never;

export interface Page<T> {
  count: number;
  next?: string | null;
  previous?: string | null;
  results: T[];
}

/** A judgement that may be unknown. Show it with `VerdictMark`. */
export type Verdict = components["schemas"]["Verdict"];

/** A reason for a refusal that the operator can accept. */
export type Risk = components["schemas"]["Risk"];

export type ClusterRow = Row<Json<"/api/v2/cluster", "get", 200>>;
export type OsdRow = Row<Json<"/api/v2/cluster/{fsid}/osd", "get", 200>>;
export type PoolRow = Row<Json<"/api/v2/cluster/{fsid}/pool", "get", 200>>;
export type MonRow = Row<Json<"/api/v2/cluster/{fsid}/mon", "get", 200>>;
export type ServerRow = Row<Json<"/api/v2/server", "get", 200>>;
export type AgentProblem = ServerRow["agent"]["problems"][number];
export type KeyRow = Row<Json<"/api/v2/key", "get", 200>>;
export type EventRow = Json<"/api/v2/event", "get", 200>["results"][number];
export type RequestRow = Json<"/api/v2/cluster/{fsid}/request", "get", 200>["results"][number];
export type UserRow = Json<"/api/v2/user/{id}", "get", 200>;
export type FlagRow = Row<Json<"/api/v2/cluster/{fsid}/flag", "get", 200>>;
