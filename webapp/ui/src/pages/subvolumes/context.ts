import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { useFsid } from "@/app/links";
import { pageHref } from "@/app/pages";
import type { RowAction } from "@/components/RowMenu";
import { type Permission, useCan } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import { subvolumeQueries } from "./data";
import { page } from "./route";

export type Context = ReturnType<typeof useSubvolumeContext>;
export type Focus = HTMLElement | null;

/** What the columns, menus and dialogs of these pages need. */
export function useSubvolumeContext() {
  const { t } = useTranslation("subvolumes");
  const { t: common } = useTranslation();
  const fsid = useFsid();
  const format = useFormat();
  const can = useCan();
  const navigate = useNavigate();
  const groups = useQuery(subvolumeQueries.groups(fsid)).data?.data;
  return useMemo(
    () => ({
      t,
      common,
      fsid,
      format,
      can,
      groups: groups ?? [],
      /** To a subvolume's page, or to the list. */
      go: (id?: string, search: Record<string, string> = {}) => void navigate({ to: pageHref(page, fsid, id), search: search as never }),
    }),
    [t, common, fsid, format, can, groups, navigate],
  );
}

/** Those that apply, and that the role allows. */
export function offered({ can }: Context, offers: (RowAction & { needs: Permission; when?: boolean })[]): RowAction[] {
  return offers.filter(({ needs, when = true }) => when && can("cephfs", needs));
}
