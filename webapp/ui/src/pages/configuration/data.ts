import { keys } from "@/api/keys";
import { read, readResource, type Row } from "@/api/read";

export type OptionRow = Row<"/api/v2/cluster/{fsid}/config_option">;
export type ModuleRow = Row<"/api/v2/cluster/{fsid}/mgr_module">;

export const configurationQueries = {
  modules: (fsid: string) =>
    read("/api/v2/cluster/{fsid}/mgr_module", {
      params: { fsid },
      // Not in any synced map: the stream refetches these keys whenever a request changes.
      key: [...keys.requests(fsid), "list", "mgr_module"],
      every: 60_000,
    }),
  /** One option: a row for each place where it is set, or one that says that it is not. */
  option: (fsid: string, name: string) =>
    readResource(fsid, "config_option", {
      query: { all: true, name },
      key: [...keys.resource(fsid, "config_option"), "one", name],
    }),
  flags: (fsid: string) => readResource(fsid, "flag"),
  classes: (fsid: string) => readResource(fsid, "device_class"),
  nodes: (fsid: string) => readResource(fsid, "crush_node"),
};

/** Whom an option is set for, as Ceph's commands write it: `osd/class:hdd`. Empty: it is not set. */
export function whoOf({ section, mask }: Pick<OptionRow, "section" | "mask">): string {
  return mask ? `${section}/${mask}` : (section ?? "");
}
