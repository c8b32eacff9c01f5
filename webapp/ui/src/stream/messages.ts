/** Messages of `/api/v2/stream`; docs/api.md is the contract. */

import type { LinkStatus } from "@/api/live";
import type { ClusterRow, EventRow, RequestRow, ServerRow } from "@/api/types";
import type { LogLine } from "./logLines";

export interface MapSummary {
  epoch?: number;
  num_osds?: number;
  num_up?: number;
  num_in?: number;
  changed?: { id: number; up: boolean; in: boolean }[];
  status?: ClusterRow["health"];
  checks?: number;
}

/** A request's command output; offsets count bytes. */
export interface ProgramOutput {
  id: string;
  offset: number;
  text: string;
  next: number;
  total: number;
  finished: boolean;
}

/** Sections of `ceph status` that change without a new map. */
export interface StatusUpdate {
  pgmap?: { bytes_used?: number; num_objects?: number };
}

interface Base<T extends string, D> {
  id: string;
  type: T;
  fsid: string | null;
  data: D;
}

export type StreamMessage =
  | Base<"hello", { instance: string; version: string }>
  | Base<"resync", Record<string, never>>
  | Base<"event", EventRow>
  | Base<"request", RequestRow>
  | Base<"map", { map: string; version: string | number; resources: string[]; summary: MapSummary }>
  | Base<"output", ProgramOutput>
  | Base<"status", StatusUpdate>
  | Base<"contact", { age: number; stale: boolean; error: string | null }>
  | Base<"cluster", { resources: string[] }>
  | Base<"server", ServerRow | { fqdn: string; removed: true }>
  | Base<"log", { lines: LogLine[]; dropped: number }>
  | Base<"key", { id: string; status: string }>
  | Base<"service", { up: boolean; error: string | null }>;

/** What a stream source sends to its tabs. */
export type StreamSignal = { kind: "status"; status: LinkStatus } | { kind: "message"; message: StreamMessage };
