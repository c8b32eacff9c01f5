import type { PageName } from "@/app/page";
import type { RequestRow } from "@/api/types";
import { PageLink } from "@/app/links";

interface Place {
  page: PageName;
  own?: boolean;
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
  const name = id === null ? type : `${type} ${id.replaceAll("~", "/")}`;
  const place = PAGES[type];
  if (!place || !fsid) return name;
  return (
    <PageLink page={place.page} fsid={fsid} id={place.own && id !== null ? id : undefined} search={place.search?.(id ?? "")}>
      {name}
    </PageLink>
  );
}
