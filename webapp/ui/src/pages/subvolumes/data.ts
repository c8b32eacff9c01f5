import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { api } from "@/api/client";
import { keys } from "@/api/keys";
import { read, readResource, type Row } from "@/api/read";
import type { Deletion } from "@/components/deletion";
import type { UsedBy } from "@/components/usedBy";
import { useStorageContext } from "@/storage/context";

export type SubvolumeRow = Row<"/api/v2/cluster/{fsid}/subvolume">;
export type GroupRow = Row<"/api/v2/cluster/{fsid}/subvolume_group">;
export type SnapshotRow = Row<"/api/v2/cluster/{fsid}/subvolume_snapshot">;
export type MountRow = Row<"/api/v2/cluster/{fsid}/subvolume/{id}/mount">;

/** The server refreshes the list only for 90 s after the last read; ms. */
export const KEEP_WATCHED = 60_000;
/** The stream says nothing about the progress of one clone; ms. */
const CLONING = 3_000;

export const isCloning = (row: SubvolumeRow | undefined) => row?.state === "pending" || row?.state === "in-progress";

/** `subvolume` is announced for every batch of details; `subvolume_snapshot` only for changes. */
const ofOne = (fsid: string, part: string, id: string) => [...keys.resource(fsid, "subvolume_snapshot"), part, id];

export const subvolumeQueries = {
  filesystems: (fsid: string) =>
    readResource(fsid, "filesystem", { query: { fields: "id" }, key: [...keys.resource(fsid, "filesystem"), "ids"] }),
  groups: (fsid: string) => readResource(fsid, "subvolume_group"),
  one: (fsid: string, id: string) => ({
    ...read("/api/v2/cluster/{fsid}/subvolume/{id}", { params: { fsid, id }, key: ofOne(fsid, "row", id) }),
    staleTime: 0,
    refetchInterval: ({ state }: { state: { data?: { data: SubvolumeRow } } }) =>
      isCloning(state.data?.data) ? CLONING : KEEP_WATCHED,
  }),
  mounts: (fsid: string, id: string) => ({
    ...read("/api/v2/cluster/{fsid}/subvolume/{id}/mount", { params: { fsid, id }, key: ofOne(fsid, "mount", id) }),
    staleTime: 0,
  }),
  snapshots: (fsid: string, id: string) => ({
    ...readResource(fsid, "subvolume_snapshot", {
      query: { subvolume: id, sort: "-created" },
      key: ofOne(fsid, "list", id),
    }),
    staleTime: 0,
    refetchInterval: ({ state }: { state: { data?: { data: SnapshotRow[] } } }) =>
      state.data?.data.some((row) => row.has_pending_clones) === true && 2 * CLONING,
  }),
};

export async function readDeletion(fsid: string, id: string): Promise<Deletion> {
  return (await api.GET("/api/v2/cluster/{fsid}/subvolume/{id}/deletion", { params: { path: { fsid, id } } }))
    .data as Deletion;
}

export async function readGroupUsers(fsid: string, id: string, signal: AbortSignal): Promise<UsedBy> {
  return (
    await api.GET("/api/v2/cluster/{fsid}/used_by/subvolume_group/{id}", {
      params: { path: { fsid, id }, query: { fresh: true } },
      signal,
    })
  ).data as UsedBy;
}

export type Context = ReturnType<typeof useSubvolumeContext>;

export function useSubvolumeContext() {
  const context = useStorageContext("subvolumes", "cephfs");
  const groups = useQuery(subvolumeQueries.groups(context.fsid)).data?.data;
  return useMemo(() => ({ ...context, groups: groups ?? [] }), [context, groups]);
}
