import { useSearch } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import type { PageName } from "@/app/page";
import { PREFIX } from "@/base";
import pages from "./pages.json";

/** The manual's path below the server's address. */
export const MANUAL = "/manual/";

/** By the name of a page, or by `page/tab` for a tab that has its own section. */
const SECTIONS: Partial<Record<string, string>> = pages;

/** Links to a section, in a new tab so that an open form stays. `path` is the API's field `manual`. */
export function ManualLink({ path, label }: { path: string | null | undefined; label?: string }) {
  const { t } = useTranslation();
  if (!path) return null;
  return (
    <a className="calamari-link" href={PREFIX + path} target="_blank" rel="noreferrer">
      {label ?? t("manual.explanation")}
    </a>
  );
}

/** Links to the section about a page, or about its open tab. */
export function PageHelp({ page }: { page: PageName }) {
  const { t } = useTranslation();
  const tab = useSearch({ strict: false, select: (search) => (search as { tab?: string }).tab });
  const section = SECTIONS[`${page}/${tab}`] ?? SECTIONS[page] ?? "";
  return <ManualLink path={MANUAL + section} label={t("manual.help")} />;
}
