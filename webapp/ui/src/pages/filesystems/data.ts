import { api, reply } from "@/api/client";
import { keys } from "@/api/keys";
import { read, readResource, type Row } from "@/api/read";
import { type StorageContext, useStorageContext } from "@/storage/context";

export type FilesystemRow = Row<"/api/v2/cluster/{fsid}/filesystem">;
export type ClientRow = Row<"/api/v2/cluster/{fsid}/fs_client">;
export type DirectoryRow = Row<"/api/v2/cluster/{fsid}/fs_directory">;
export type ScheduleRow = Row<"/api/v2/cluster/{fsid}/fs_schedule">;

/** Nothing announces usage, mounts or the runs of schedules; ms. */
const EVERY = 60_000;

export const fsQueries = {
  filesystems: (fsid: string) => readResource(fsid, "filesystem", { every: EVERY }),
  clients: (fsid: string, filesystem?: string) =>
    readResource(fsid, "fs_client", {
      query: { filesystem },
      key: [...keys.resource(fsid, "fs_client"), "of", filesystem],
      every: EVERY,
    }),
  schedules: (fsid: string) => readResource(fsid, "fs_schedule", { every: EVERY }),
  directory: (fsid: string, id: string) =>
    read("/api/v2/cluster/{fsid}/fs_directory/{id}", {
      params: { fsid, id },
      key: [...keys.resource(fsid, "fs_directory"), "one", id],
    }),
  subdirectories: (fsid: string, parent: string) =>
    readResource(fsid, "fs_directory", {
      query: { parent },
      key: [...keys.resource(fsid, "fs_directory"), "below", parent],
    }),
};

export async function readDeletion(fsid: string, id: string) {
  return (await reply(api.GET("/api/v2/cluster/{fsid}/filesystem/{id}/deletion", { params: { path: { fsid, id } } })))
    .data;
}

export type Context = StorageContext<"filesystems">;
export const useFsContext = () => useStorageContext("filesystems", "cephfs");
