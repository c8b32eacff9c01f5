/** Queries of both pages of object storage. */

import { keys } from "@/api/keys";
import { read, readResource, type Row } from "@/api/read";
import { type StorageContext, useStorageContext } from "@/storage/context";

export type BucketRow = Row<"/api/v2/cluster/{fsid}/bucket">;
export type UserRow = Row<"/api/v2/cluster/{fsid}/s3_user">;
export type Resource = "bucket" | "s3_user";

/** The server measures only while somebody reads; ms. */
export const KEEP_WATCHED = 60_000;

export const s3Queries = {
  bucket: (fsid: string, id: string) => ({
    ...read("/api/v2/cluster/{fsid}/bucket/{id}", {
      params: { fsid, id },
      key: [...keys.resource(fsid, "bucket"), "one", id],
      every: KEEP_WATCHED,
    }),
    staleTime: 0,
  }),
  endpoint: (fsid: string, id: string) => ({
    ...read("/api/v2/cluster/{fsid}/bucket/{id}/endpoint", {
      params: { fsid, id },
      key: [...keys.resource(fsid, "bucket"), "endpoint", id],
      every: KEEP_WATCHED,
    }),
    staleTime: 0,
  }),
  user: (fsid: string, id: string) => ({
    ...read("/api/v2/cluster/{fsid}/s3_user/{id}", {
      params: { fsid, id },
      key: [...keys.resource(fsid, "s3_user"), "one", id],
      every: KEEP_WATCHED,
    }),
    staleTime: 0,
  }),
  /** With a gateway there is always one user: the agent's own. */
  users: (fsid: string) => ({
    ...readResource(fsid, "s3_user", {
      query: { fields: "id,protected" },
      key: [...keys.resource(fsid, "s3_user"), "ids"],
    }),
    staleTime: 5_000,
  }),
};

export type Context = StorageContext<"buckets">;
export const useS3Context = () => useStorageContext("buckets", "s3");
