import { api } from "@/api/client";
import { queries } from "@/api/queries";
import type { Page } from "@/api/types";
import type { ObjectSearch } from "@/app/page";
import type { Resource } from "./data";

const MOST = 20;

/** For the command palette. */
export function searchOf(resource: Resource, hint: string): ObjectSearch {
  return async (client, fsid, text, signal) => {
    // A role may read object storage but not pools.
    const pools = await client.ensureQueryData(queries.pools(fsid)).catch(() => null);
    if (pools && !pools.data.some(({ applications }) => applications.includes("rgw"))) return [];
    const call = api.GET as (
      path: string,
      init: object,
    ) => Promise<{ data: Page<{ id: string; [field: string]: string | null }> }>;
    const { data } = await call(`/api/v2/cluster/${fsid}/${resource}`, {
      params: { query: { id__contains: text, limit: MOST, fields: `id,${hint}` } },
      signal,
    });
    return data.results.map((row) => ({ id: row.id, label: row.id, hint: row[hint] ?? undefined }));
  };
}
