import { ActionIcon } from "@mantine/core";
import { Link, Outlet, useLocation, useMatches, useNavigate, useParams } from "@tanstack/react-router";
import { lazy, Suspense, useCallback, useEffect, useMemo, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { Deferred } from "@/components/Deferred";
import { SheetHost } from "@/components/SheetHost";
import { ToastRegion } from "@/components/ToastRegion";
import { loadCatalogues } from "@/i18n";
import logo from "@/icon.svg";
import { Icon } from "@/icons";
import { RequestTray } from "@/tray/RequestTray";
import { ClusterSwitch } from "./ClusterSwitch";
import { LiveChip } from "./LiveChip";
import { Nav } from "./Nav";
import { NotFound } from "./NotFound";
import type { PageDefinition } from "./page";
import { pageHref } from "./pages";
import { SettingsMenu } from "./SettingsMenu";
import classes from "./Shell.module.css";
import { leaveField, onKey, type Shortcut, useShortcuts } from "./shortcuts";
import { ReadablePages, usePagesOfRole } from "./useReadablePages";
import { useShownCluster } from "./useShownCluster";
import { UserMenu } from "./UserMenu";

const CommandPalette = lazy(() => import("./CommandPalette"));
const KeysHelp = lazy(() => import("./KeysHelp"));
const UnknownCluster = lazy(() => loadCatalogues(["clusters"]).then(() => import("@/pages/clusters/UnknownCluster")));

/** As labelled on keyboards. */
const PALETTE_KEY = "Ctrl K";

type Overlay = "palette" | "keys" | null;

/** The frame of every page: header, navigation and skip link. */
export function Shell() {
  const { t } = useTranslation();
  const { fsid: addressed } = useParams({ strict: false }) as { fsid?: string };
  const fsid = useShownCluster(addressed);
  const [overlay, setOverlay] = useState<Overlay>(null);
  const [seen, setSeen] = useState<ReadonlySet<Overlay>>(new Set());
  const [menu, setMenu] = useState(false);
  const { pathname } = useLocation();
  const main = useRef<HTMLElement>(null);
  const last = useRef(pathname);

  const show = useMemo(
    () => (which: Overlay) => {
      setSeen((known) => new Set(known).add(which));
      setOverlay(which);
    },
    [],
  );
  const readable = usePagesOfRole();
  const page = useMatches({ select: (matches) => matches.at(-1)?.staticData.page });
  useShellKeys(fsid, readable, show);

  useEffect(() => {
    function key(event: KeyboardEvent) {
      if ((event.ctrlKey || event.metaKey) && event.key.toLowerCase() === "k") {
        event.preventDefault();
        if (!document.querySelector("[role=dialog]")) show("palette");
        return;
      }
      if (event.key === "Escape") setMenu(false);
      onKey(event);
    }
    document.addEventListener("keydown", key);
    return () => document.removeEventListener("keydown", key);
  }, [show]);

  // Another page: the keyboard and the screen reader begin at its top, not in the navigation.
  useEffect(() => {
    const left = last.current;
    last.current = pathname;
    // `/` only redirects to the cluster: that is not a navigation.
    if (left !== pathname && left !== "/") main.current?.focus({ preventScroll: true });
  }, [pathname]);

  return (
    <ReadablePages value={readable}>
      <a className={classes.skip} href="#content">
        {t("skip")}
      </a>
      <header className={classes.header}>
        <div className={classes.left}>
          <ActionIcon
            className={classes.burger}
            variant="subtle"
            color="gray"
            size={34}
            aria-label={t("nav.open")}
            aria-expanded={menu}
            aria-controls="navigation"
            onClick={() => setMenu((open) => !open)}
          >
            <Icon name="menu" size={20} />
          </ActionIcon>
          <Link to="/" className={classes.brand} aria-label={t("product")}>
            <img src={logo} alt="" width={24} height={24} />
            <span>{t("product")}</span>
          </Link>
          <ClusterSwitch fsid={fsid} />
        </div>
        <div className={classes.right}>
          <button type="button" className={classes.find} onClick={() => show("palette")} aria-keyshortcuts="Control+K">
            <Icon name="search" size={14} />
            <span className={classes.findText}>{t("palette.open")}</span>
            <kbd aria-hidden="true">{PALETTE_KEY}</kbd>
          </button>
          <div className={classes.tray}>
            <Deferred>{fsid && <RequestTray key={fsid} fsid={fsid} />}</Deferred>
          </div>
          <LiveChip fsid={fsid} />
          <Deferred>
            <SettingsMenu />
            <UserMenu onKeys={() => show("keys")} />
          </Deferred>
        </div>
      </header>
      <div className={classes.body}>
        <Nav fsid={fsid} opened={menu} onClose={() => setMenu(false)} />
        <main ref={main} id="content" tabIndex={-1} className={classes.main}>
          {addressed && !fsid ? (
            <Suspense fallback={null}>
              <UnknownCluster />
            </Suspense>
          ) : page && !readable.some(({ name }) => name === page) ? (
            <NotFound forbidden />
          ) : (
            <Outlet />
          )}
        </main>
      </div>
      <ToastRegion />
      <SheetHost />
      <Suspense fallback={null}>
        {seen.has("palette") && (
          <CommandPalette fsid={fsid} opened={overlay === "palette"} onClose={() => setOverlay(null)} />
        )}
        {seen.has("keys") && <KeysHelp opened={overlay === "keys"} onClose={() => setOverlay(null)} />}
      </Suspense>
    </ReadablePages>
  );
}

function useShellKeys(
  fsid: string | undefined,
  pages: readonly PageDefinition[],
  show: (which: Overlay) => void,
): void {
  const { t } = useTranslation();
  const navigate = useNavigate();
  const shortcuts = useCallback(() => {
    const list: Shortcut[] = [
      { keys: "Ctrl+K", label: t("keys.palette"), group: "everywhere", run: () => show("palette") },
      { keys: "?", label: t("keys.help"), group: "everywhere", run: () => show("keys") },
      { keys: "/", label: t("keys.filter"), group: "everywhere", run: focusFilter },
      { keys: "Escape", label: t("keys.escape"), group: "everywhere", run: leaveField },
    ];
    for (const page of pages) {
      const to = pageHref(page, fsid);
      if (!page.goKey || !to) continue;
      list.push({
        keys: `g ${page.goKey}`,
        label: t(`nav.page.${page.name}`),
        group: "go",
        run: () => void navigate({ to }),
      });
    }
    return list;
  }, [t, fsid, pages, navigate, show]);
  useShortcuts(shortcuts);
}

/** The first filter on the page; parts that have one mark it with `data-filter`. */
function focusFilter(): void {
  document.querySelector<HTMLInputElement>("#content input[data-filter]")?.focus();
}
