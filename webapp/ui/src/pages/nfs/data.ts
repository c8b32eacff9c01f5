import { readResource, type Row } from "@/api/read";

export type ExportRow = Row<"/api/v2/cluster/{fsid}/nfs_export">;
export type ClusterRow = Row<"/api/v2/cluster/{fsid}/nfs_cluster">;

/** The stream announces only what Calamari has changed. */
const every = 60_000;

export const nfsQueries = {
  exports: (fsid: string) => readResource(fsid, "nfs_export", { every }),
  clusters: (fsid: string) => ({ ...readResource(fsid, "nfs_cluster", { every }), staleTime: 0 }),
};
