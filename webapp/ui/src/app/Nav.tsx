import { Link, useMatches, useSearch } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { useCluster } from "@/api/clusters";
import { useLacksService } from "@/api/services";
import { Icon } from "@/icons";
import classes from "./Nav.module.css";
import { GROUPS, type PageDefinition } from "./page";
import { pageHref, pagePath } from "./pages";
import { prefer, usePreferences } from "./preferences";
import { useReadablePages } from "./useReadablePages";

interface Props {
  fsid: string | undefined;
  /** On a narrow screen the navigation lies over the page, and only while it is open. */
  opened: boolean;
  onClose: () => void;
}

/** The pages by an operator's tasks; those of a cluster only where there is one. */
export function Nav({ fsid, opened, onClose }: Props) {
  const { t } = useTranslation();
  const { narrowNav } = usePreferences();
  const readable = useReadablePages().filter((page) => pageHref(page, fsid));
  const lacks = useLacksService(fsid);
  const cluster = useCluster(fsid ?? "")?.name ?? "";
  const current = useMatches({ select: (matches) => matches.at(-1)?.staticData.page });
  const entries = (pages: PageDefinition[]) =>
    pages.map((page) => <Entries key={page.name} page={page} fsid={fsid} onClick={onClose} />);
  // A folded part opens when one of its pages is shown, and when there is no cluster to show yet.
  const folded = (title: string, pages: PageDefinition[], className: string | undefined) => (
    <details open={!fsid || pages.some(({ name }) => name === current)}>
      <summary className={className} title={narrowNav ? title : undefined}>
        <Icon name="rightward" size={12} />
        <span className={classes.name}>{title}</span>
      </summary>
      <ul aria-label={title}>{entries(pages)}</ul>
    </details>
  );
  return (
    <>
      {opened && <div className={classes.backdrop} onClick={onClose} aria-hidden="true" />}
      <nav
        id="navigation"
        className={classes.nav}
        aria-label={t("nav.label")}
        data-opened={opened || undefined}
        data-narrow={narrowNav || undefined}
      >
        <div className={classes.groups}>
          {GROUPS.map((group) => {
            const pages = readable.filter((page) => page.group === group);
            const unused = pages.filter(({ service }) => service && lacks(service));
            const title = t(`nav.group.${group}`, { cluster });
            if (pages.length === 0) return null;
            return (
              <div key={group} className={classes.group}>
                {group === "configure" ? (
                  folded(title, pages, classes.foldedGroup)
                ) : (
                  <>
                    <p className={classes.title}>{title}</p>
                    <ul aria-label={title}>{entries(pages.filter((page) => !unused.includes(page)))}</ul>
                    {unused.length > 0 && folded(t("nav.unused"), unused, undefined)}
                  </>
                )}
              </div>
            );
          })}
        </div>
        <button
          type="button"
          className={classes.fold}
          onClick={() => prefer({ narrowNav: !narrowNav })}
          aria-pressed={narrowNav}
          aria-label={t("nav.narrow")}
          title={t(narrowNav ? "nav.wide" : "nav.narrow")}
        >
          <Icon name={narrowNav ? "unfold" : "fold"} size={18} />
        </button>
      </nav>
    </>
  );
}

/** The entry of a page, and those of its tabs. */
function Entries({ page, fsid, onClick }: { page: PageDefinition; fsid: string | undefined; onClick: () => void }) {
  const { t } = useTranslation();
  const { narrowNav } = usePreferences();
  const shownTab = useSearch({ strict: false, select: (search) => (search as { tab?: string }).tab });
  const tabs = (page.tabs ?? []).map(({ tab, icon }) => ({ tab, icon, name: t(`nav.tab.${tab}`) }));
  const isOnListedTab = tabs.some(({ tab }) => tab === shownTab);
  const own = { tab: undefined, icon: page.icon, name: t(`nav.page.${page.name}`) };
  return [own, ...tabs].map(({ tab, icon, name }) => (
    <li key={name}>
      <Link
        to={pageHref(page, fsid) ?? "/"}
        search={() => (tab ? { tab } : {})}
        className={classes.link}
        activeOptions={
          tab
            ? { includeSearch: true }
            : { exact: isOnListedTab || pagePath(page) === "", includeSearch: isOnListedTab }
        }
        title={narrowNav ? name : undefined}
        onClick={onClick}
      >
        <Icon name={icon} size={18} />
        <span className={classes.name}>{name}</span>
      </Link>
    </li>
  ));
}
