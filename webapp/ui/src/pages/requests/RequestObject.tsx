import type { PageName } from "@/app/page";
import type { RequestRow } from "@/api/types";
import { PageLink } from "@/app/links";

interface Place {
  page: PageName;
  /** It has a page of its own; a function gives the id of the page that shows it. */
  own?: boolean | ((id: string) => string);
  search?: (id: string) => Record<string, string>;
}

/** The option of `osd~class:hdd:osd_max_backfills`. */
function optionOf(id: string): Record<string, string> {
  return id ? { option: id.slice(id.lastIndexOf(":") + 1).replaceAll("~", "/") } : {};
}

/** Where the objects of a resource are shown; those with a page of their own by their id. */
const PAGES: Record<string, Place> = {
  osd: { page: "osds", own: true },
  osd_config: { page: "configuration", search: () => ({ tab: "flags" }) },
  flag: { page: "configuration", search: () => ({ tab: "flags" }) },
  config_option: { page: "configuration", search: optionOf },
  mgr_module: { page: "configuration", search: () => ({ tab: "modules" }) },
  pool: { page: "pools", own: true },
  snapshot: { page: "pools" },
  erasure_profile: { page: "pools", search: () => ({ tab: "profiles" }) },
  pg: { page: "pgs", own: true },
  rbd_image: { page: "images", own: true },
  rbd_snapshot: {
    page: "images",
    own: (id) => id.split("@")[0]!,
    search: (id): Record<string, string> => (id ? { tab: "snapshots" } : {}),
  },
  rbd_trash: { page: "images", search: () => ({ tab: "trash" }) },
  rbd_namespace: { page: "images", search: () => ({ tab: "namespaces" }) },
  filesystem: { page: "filesystems", own: true },
  subvolume: { page: "subvolumes", own: true },
  bucket: { page: "buckets", own: true },
  s3_user: { page: "s3users", own: true },
  nfs_export: { page: "nfs" },
  cephx_user: { page: "cephx", search: (id) => ({ find: id }) },
  crush_node: { page: "crush" },
  crush_map: { page: "crush" },
  crush_rule: { page: "crush", search: () => ({ tab: "rules" }) },
  health_check: { page: "health", own: true },
  server: { page: "hosts", own: true },
  host: { page: "hosts", search: (id) => ({ find: id }) },
  disk: { page: "hosts", search: (id) => ({ tab: "disks", find: id }) },
  daemon: { page: "hosts", search: (id) => ({ tab: "services", find: id }) },
  service: { page: "hosts", search: (id) => ({ tab: "services", find: id }) },
};

/** A link to a request's object. */
export function RequestObject({ row: { object_type: type, object_id: id, fsid } }: { row: RequestRow }) {
  if (!type) return null;
  const name = id === null ? type : `${type} ${type.startsWith("rbd_") ? id : id.replaceAll("~", "/")}`;
  const place = PAGES[type];
  if (!place || !fsid) return name;
  const own = id === null || !place.own ? undefined : place.own === true ? id : place.own(id);
  return (
    <PageLink page={place.page} fsid={fsid} id={own} search={place.search?.(id ?? "")}>
      {name}
    </PageLink>
  );
}
