import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { Icon } from "@/icons";
import classes from "./Nav.module.css";
import { GROUPS } from "./page";
import { pageHref, pagePath } from "./pages";
import { prefer, usePreferences } from "./preferences";
import { useReadablePages } from "./useReadablePages";

interface Props {
  fsid: string | undefined;
  /** On a narrow screen the navigation lies over the page, and only while it is open. */
  opened: boolean;
  onClose: () => void;
}

/** The pages of this build, in groups; those of a cluster only where there is one. */
export function Nav({ fsid, opened, onClose }: Props) {
  const { t } = useTranslation();
  const { narrowNav } = usePreferences();
  const readable = useReadablePages();
  const groups = GROUPS.map((group) => ({
    group,
    pages: readable
      .filter((page) => page.group === group)
      .flatMap((page) => {
        const to = pageHref(page, fsid);
        return to ? [{ page, to }] : [];
      }),
  })).filter(({ pages }) => pages.length > 0);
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
          {groups.map(({ group, pages }) => (
            <div key={group} className={classes.group}>
              <p className={classes.title} id={`nav-${group}`}>
                {t(`nav.group.${group}`)}
              </p>
              <ul aria-labelledby={`nav-${group}`}>
                {pages.map(({ page, to }) => (
                  <li key={page.name}>
                    <Link
                      to={to}
                      className={classes.link}
                      activeOptions={{ exact: pagePath(page) === "", includeSearch: false }}
                      title={narrowNav ? t(`nav.page.${page.name}`) : undefined}
                      onClick={onClose}
                    >
                      <Icon name={page.icon} size={18} />
                      <span className={classes.name}>{t(`nav.page.${page.name}`)}</span>
                    </Link>
                  </li>
                ))}
              </ul>
            </div>
          ))}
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
