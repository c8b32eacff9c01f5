import { api } from "@/api/client";
import { queries } from "@/api/queries";
import type { Page } from "@/api/types";
import type { ObjectSearch } from "@/app/page";
import type { ImageRow } from "./data";
import { ownerText } from "./words";

const MOST = 20;

/** For the command palette. */
export const findObjects: ObjectSearch = async (client, fsid, text, signal) => {
  // A role may read images but not pools.
  const pools = await client.ensureQueryData(queries.pools(fsid)).catch(() => null);
  if (pools && !pools.data.some(({ applications }) => applications.includes("rbd"))) return [];
  const { data } = await api.GET("/api/v2/cluster/{fsid}/rbd_image", {
    params: { path: { fsid }, query: { search: text, limit: MOST, fields: "id,owner" } },
    signal,
  });
  const { results } = data as Page<Pick<ImageRow, "id" | "owner">>;
  return results.map(({ id, owner }) => ({ id, label: id, hint: ownerText(owner) || undefined }));
};
