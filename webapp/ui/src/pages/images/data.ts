import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { keys } from "@/api/keys";
import { queries } from "@/api/queries";
import { type Data, read, type Readable, type Row } from "@/api/read";
import { useStorageContext } from "@/storage/context";

export type ImageRow = Row<"/api/v2/cluster/{fsid}/rbd_image">;
export type SnapshotRow = Row<"/api/v2/cluster/{fsid}/rbd_snapshot">;
export type TrashRow = Row<"/api/v2/cluster/{fsid}/rbd_trash">;
export type NamespaceRow = Row<"/api/v2/cluster/{fsid}/rbd_namespace">;
export type TreeRow = Row<"/api/v2/cluster/{fsid}/rbd_clone_tree">;
export type ScheduleRow = Row<"/api/v2/cluster/{fsid}/rbd_schedule">;
export type ClientRow = Row<"/api/v2/cluster/{fsid}/rbd_image/{id}/clients">;
export type LoadRow = Data<"/api/v2/cluster/{fsid}/rbd_load">["images"][number];
export type OwnerRow = Row<"/api/v2/cluster/{fsid}/owner_usage">;

/**
 * The server looks for changes, and announces them, only for 90 s after the last read. One query of each page
 * is repeated so that it goes on; ms.
 */
export const KEEP_WATCHED = 60_000;
/** What was read for an earlier page may have missed changes since; ms. */
const REUSED = 5_000;
/** The manager's sampling period; ms. */
const LOAD = 5_000;

/** `name` is the first part of the key: the resource whose announcement has it read again. */
function rbd<P extends Readable>(
  fsid: string,
  name: string,
  path: P,
  { id = "", query, every }: { id?: string; query?: Record<string, string | number>; every?: number } = {},
) {
  const key = [...keys.resource(fsid, name), path, id, query];
  return { ...read(path, { params: { fsid, id }, query, key, every }), staleTime: REUSED };
}

const UNUSED_FIELDS = [
  "id",
  "name",
  "image_id",
  "size",
  "used_bytes",
  "last_opened",
  "owner",
  "snapshots",
  "clones",
  "mirroring",
] as const;
export type UnusedRow = Pick<ImageRow, (typeof UNUSED_FIELDS)[number]>;

export const imageQueries = {
  namespaces: (fsid: string, every?: number) =>
    rbd(fsid, "rbd_namespace", "/api/v2/cluster/{fsid}/rbd_namespace", { every }),
  trash: (fsid: string) => rbd(fsid, "rbd_trash", "/api/v2/cluster/{fsid}/rbd_trash"),
  trees: (fsid: string) => rbd(fsid, "rbd_clone_tree", "/api/v2/cluster/{fsid}/rbd_clone_tree"),
  schedules: (fsid: string) => rbd(fsid, "rbd_schedule", "/api/v2/cluster/{fsid}/rbd_schedule"),
  load: (fsid: string) => rbd(fsid, "rbd_load", "/api/v2/cluster/{fsid}/rbd_load", { every: LOAD }),
  owners: (fsid: string) =>
    rbd(fsid, "owner_usage", "/api/v2/cluster/{fsid}/owner_usage", { query: { load: "true" }, every: LOAD }),
  /** The ids of the images that match these filters. */
  ids: (fsid: string, filters: Record<string, string>) =>
    rbd(fsid, "rbd_image", "/api/v2/cluster/{fsid}/rbd_image", { query: { ...filters, fields: "id" } }),
  unused: (fsid: string, days: number) =>
    rbd(fsid, "rbd_image", "/api/v2/cluster/{fsid}/rbd_image", {
      query: { unused_days: days, sort: "-used_bytes", fields: UNUSED_FIELDS.join() },
    }),
  image: (fsid: string, id: string) =>
    rbd(fsid, "rbd_image", "/api/v2/cluster/{fsid}/rbd_image/{id}", { id, every: KEEP_WATCHED }),
  snapshots: (fsid: string, image: string) =>
    rbd(fsid, "rbd_snapshot", "/api/v2/cluster/{fsid}/rbd_snapshot", { query: { image, sort: "-snapshot_id" } }),
  /** A client that only reads changes no row, so nothing announces it. */
  clients: (fsid: string, id: string) =>
    rbd(fsid, "rbd_image", "/api/v2/cluster/{fsid}/rbd_image/{id}/clients", { id, every: KEEP_WATCHED }),
  mirrorStatus: (fsid: string, id: string) =>
    rbd(fsid, "rbd_image", "/api/v2/cluster/{fsid}/rbd_image/{id}/mirror_status", { id }),
  /** It may look at every object of the image: read only on request. */
  usage: (fsid: string, id: string) => ({
    ...rbd(fsid, "rbd_usage", "/api/v2/cluster/{fsid}/rbd_image/{id}/usage", { id }),
    enabled: false,
    retry: false,
    gcTime: 0,
  }),
};

export type Context = ReturnType<typeof useImageContext>;

export function useImageContext() {
  const context = useStorageContext("images", "rbd");
  const namespaces = useQuery(imageQueries.namespaces(context.fsid)).data?.data;
  const pools = useQuery(queries.pools(context.fsid)).data?.data;
  return useMemo(
    () => ({ ...context, namespaces: namespaces ?? [], pools: pools ?? [] }),
    [context, namespaces, pools],
  );
}
