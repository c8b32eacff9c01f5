import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import { useFsid } from "@/app/links";
import type { RowAction } from "@/components/RowMenu";
import { type Permission, useCan } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import { imageQueries } from "./data";

export type Context = ReturnType<typeof useImageContext>;
export type Focus = HTMLElement | null;

/** What the columns, menus and dialogs of these pages need. */
export function useImageContext() {
  const { t } = useTranslation("images");
  const fsid = useFsid();
  const format = useFormat();
  const can = useCan();
  const namespaces = useQuery(imageQueries.namespaces(fsid)).data?.data;
  const pools = useQuery(queries.pools(fsid)).data?.data;
  return useMemo(
    () => ({ t, fsid, format, namespaces: namespaces ?? [], pools: pools ?? [], may: (permission: Permission) => can("rbd", permission) }),
    [t, fsid, format, namespaces, pools, can],
  );
}

export type Offer = RowAction & { needs: Permission; when?: boolean };

/** Those that apply, and that the role allows. */
export function offered({ may }: Context, offers: Offer[]): RowAction[] {
  return offers.filter(({ needs, when = true }) => when && may(needs));
}
