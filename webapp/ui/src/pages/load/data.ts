import { type Data, readResource, type Row } from "@/api/read";

type Load = Data<"/api/v2/cluster/{fsid}/load">;
export type SourceRow = Load["sources"][number];
export type ConsumerRow = Load["consumers"][number];
export type QuotaRow = Row<"/api/v2/cluster/{fsid}/quota">;
export type SamplingRow = Row<"/api/v2/cluster/{fsid}/quota_sampling">;

/** The server measures only while it is asked, and has new figures this often; ms. */
const LOAD = 5_000;
/** Milliseconds. */
export const QUOTAS = 60_000;

export const loadQuery = (fsid: string) => ({ ...readResource(fsid, "load", { every: LOAD }), gcTime: 0 });

export const samplingQuery = (fsid: string) => readResource(fsid, "quota_sampling", { every: QUOTAS });
