import type { QueryClient, UseQueryOptions } from "@tanstack/react-query";
import type { ComponentType } from "react";
import type { Reply } from "@/api/client";
import type { Scope } from "@/components/useCan";
import type { IconName } from "@/icons";
import type common from "@/i18n/en/common.json";

/** Named in the catalogue: `nav.page.<name>` of common.json. */
export type PageName = keyof typeof common.nav.page;
export type GroupName = keyof typeof common.nav.group;

/** In the order of the navigation. */
export const GROUPS: readonly GroupName[] = ["watch", "storage", "hardware", "operate", "server"];

type Load = () => Promise<{ default: ComponentType }>;

/** What the command palette finds of a page's objects. */
export interface PageObject {
  /** What is typed to find it, such as `osd.12`. */
  label: string;
  /** The end of its address: `/pools/<id>`. */
  id: string;
  /** Shown next to the label: a state, a host. */
  hint?: string;
}

/** Asks the server for the objects that match what was typed. */
export type ObjectSearch = (
  client: QueryClient,
  fsid: string,
  text: string,
  signal: AbortSignal,
) => Promise<PageObject[]>;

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
  /** Objects for the command palette, read when it opens. */
  objects?: (fsid: string) => { query: UseQueryOptions<Reply<never>>; list: (data: never) => PageObject[] };
  /** In place of `objects`, where there are too many to read them all. */
  search?: () => Promise<{ findObjects: ObjectSearch }>;
}

/** Declares a page; `src/pages/<name>/route.ts` exports it as `page` and is discovered automatically. */
export function definePage(page: PageDefinition): PageDefinition {
  return page;
}

/** The same, with the types of a query and its rows checked against each other. */
export function objectsOf<T>(
  query: (fsid: string) => unknown,
  list: (data: T) => PageObject[],
): NonNullable<PageDefinition["objects"]> {
  return (fsid) => ({ query: query(fsid) as UseQueryOptions<Reply<never>>, list: list });
}
