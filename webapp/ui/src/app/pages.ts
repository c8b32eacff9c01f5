import { GROUPS, type PageDefinition, type PageName } from "./page";

const found = import.meta.glob<PageDefinition>("../pages/*/route.ts", { import: "page", eager: true });

/** All pages, in the order of the navigation. */
export const PAGES: readonly PageDefinition[] = Object.values(found).toSorted(
  (a, b) => GROUPS.indexOf(a.group) - GROUPS.indexOf(b.group) || a.position - b.position,
);

export function pagePath(page: PageDefinition): string {
  return page.path ?? page.name;
}

export function pageNamed(name: PageName): PageDefinition | undefined {
  return PAGES.find((page) => page.name === name);
}

/** The address of a page, or of an object on it; undefined when the page needs a cluster and there is none. */
export function pageHref(page: PageDefinition, fsid: string | undefined, below?: string): string | undefined {
  if (page.scope === "cluster" && !fsid) return undefined;
  const parts = [
    ...(page.scope === "cluster" ? ["cluster", fsid!] : []),
    pagePath(page),
    ...(below === undefined ? [] : below.split("/")),
  ];
  return `/${parts.filter(Boolean).map(encodeURIComponent).join("/")}`;
}
