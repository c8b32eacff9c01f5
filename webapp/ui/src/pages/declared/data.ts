import { keys } from "@/api/keys";
import { type Data, read, type Row } from "@/api/read";

export type Declared = Row<"/api/v2/cluster_spec">;
export type Planned = Declared["plan"][number];
export type Draft = Row<"/api/v2/cluster_spec/{id}/history">;
export type Offered = Data<"/api/v2/orchestrator/{id}/versions">;

export const declared = {
  all: () => read("/api/v2/cluster_spec", { key: keys.declared() }),
  /** It changes only with the version. */
  history: ({ id, fsid, version }: Declared) =>
    read("/api/v2/cluster_spec/{id}/history", { params: { id }, key: ["history", fsid, version] }),
  versions: (id: string) => read("/api/v2/orchestrator/{id}/versions", { params: { id }, key: ["ceph versions", id] }),
};
