import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { useFsid } from "@/app/links";
import type { RowAction } from "@/components/RowMenu";
import { type Permission, useCan } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";

export type Context = ReturnType<typeof useFsContext>;
export type Focus = HTMLElement | null;

/** What the columns, menus and dialogs of these pages need. Another page lists `filesystems` in its `catalogues`. */
export function useFsContext() {
  const { t } = useTranslation("filesystems");
  const { t: common } = useTranslation();
  const fsid = useFsid();
  const format = useFormat();
  const can = useCan();
  return useMemo(() => ({ t, common, fsid, format, may: (permission: Permission) => can("cephfs", permission) }), [t, common, fsid, format, can]);
}

/** Those that the role allows. */
export function offered({ may }: Context, offers: (RowAction & { needs: Permission })[]): RowAction[] {
  return offers.filter(({ needs }) => may(needs));
}
