import { keys } from "@/api/keys";
import { read, type Row } from "@/api/read";

export type UserRow = Row<"/api/v2/cluster/{fsid}/cephx_user">;

export const cephxQueries = {
  users: (fsid: string) =>
    read("/api/v2/cluster/{fsid}/cephx_user", {
      params: { fsid },
      // Not in any synced map: the stream refetches these keys whenever a request changes.
      key: [...keys.requests(fsid), "list", "cephx_user"],
      every: 60_000,
    }),
};
