import { readResource } from "./read";

/** Of `ceph status`, what is shown; sections come as Ceph prints them. */
export interface Status {
  pgmap: {
    pgs_by_state?: { state_name: string; count: number }[];
    num_pgs?: number;
    bytes_used?: number;
    bytes_total?: number;
    bytes_avail?: number;
    degraded_objects?: number;
    degraded_total?: number;
    misplaced_objects?: number;
    misplaced_total?: number;
    unfound_objects?: number;
    read_bytes_sec?: number;
    write_bytes_sec?: number;
    read_op_per_sec?: number;
    write_op_per_sec?: number;
    recovering_bytes_per_sec?: number;
    recovering_objects_per_sec?: number;
  };
  mgrmap: { available?: boolean; num_standbys?: number };
  fsmap: { by_rank?: { name: string; rank: number; status: string }[]; "up:standby"?: number };
  servicemap?: { services?: { rgw?: { daemons?: Record<string, unknown> } } };
  progress_events: Record<string, { message: string; progress: number }>;
}

/** Polling interval for data that the stream does not cover, such as space; ms. */
export const SELDOM = 300_000;

export const statusQuery = (fsid: string) => readResource(fsid, "status", { every: SELDOM });
