import { useQueryClient } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import type { FlatNamespace } from "i18next";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { useFsid } from "@/app/links";
import type { PageName } from "@/app/page";
import { pageHref, pageNamed } from "@/app/pages";
import { type Permission, type Scope, useCan } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";

export type StorageContext<P extends PageName & FlatNamespace> = ReturnType<typeof useStorageContext<P>>;

/** What the columns, menus and dialogs of a storage page need. `scope` is that of the page's permissions. */
export function useStorageContext<P extends PageName & FlatNamespace>(page: P, scope: Scope) {
  const { t } = useTranslation(page);
  const [fsid, format, can, client, navigate] = [useFsid(), useFormat(), useCan(), useQueryClient(), useNavigate()];
  return useMemo(() => {
    const may = (permission: Permission) => can(scope, permission);
    /** Goes to an object's page, or to the list. */
    const go = (id?: string, search: Record<string, string> = {}) =>
      void navigate({ to: pageHref(pageNamed(page)!, fsid, id)!, search: () => search });
    return { t, fsid, format, can, client, may, go };
  }, [t, fsid, format, can, client, navigate, page, scope]);
}
