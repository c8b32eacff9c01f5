import type { ComponentType } from "react";
import type { Service } from "@/api/services";
import type { Scope } from "@/components/useCan";
import type { IconName } from "@/icons";
import type common from "@/i18n/en/common.json";

/** Named in the catalogue: `nav.page.<name>` of common.json. */
export type PageName = keyof typeof common.nav.page;
export type GroupName = keyof typeof common.nav.group;

/** In the order of the navigation. */
export const GROUPS: readonly GroupName[] = ["fleet", "watch", "storage", "maintain", "configure"];

type Load = () => Promise<{ default: ComponentType }>;

export interface PageDefinition {
  name: PageName;
  group: GroupName;
  /** Place within the group, small first. */
  position: number;
  icon: IconName;
  /** `cluster`: below `/cluster/<fsid>/`; `server`: of the whole Calamari server. */
  scope: "cluster" | "server";
  /** The page is hidden from a role that may read none of these scopes. Without them, every role sees it. */
  reads?: Scope[];
  /** The navigation folds the page away in a cluster that lacks this service. */
  service?: Service;
  /** These tabs have entries of their own in the navigation. */
  tabs?: { tab: keyof typeof common.nav.tab; icon: IconName }[];
  /** URL segment; defaults to the name. `""` is the cluster itself. */
  path?: string;
  /** `g`, then this key, goes there. */
  goKey?: string;
  /** The page's code, a chunk of its own; its default export is the page. */
  load: Load;
  /** Subpages by path: `{"$id": …}` is `/pools/<id>`, and `useObjectId()` returns the id. `$id/$` allows slashes in it. */
  below?: Record<string, Load>;
  /** Catalogues besides the page's own and `common`. */
  catalogues?: string[];
  /** Queries of its first view: fetched while its code loads, and awaited briefly. */
  first?: (fsid: string) => readonly unknown[];
}

/** Declares a page; `src/pages/<name>/route.ts` exports it as `page` and is discovered automatically. */
export function definePage(page: PageDefinition): PageDefinition {
  return page;
}
