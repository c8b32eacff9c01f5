import { useQueryClient } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { useFsid } from "@/app/links";
import type { RowAction } from "@/components/RowMenu";
import type { FormField } from "@/components/sheets";
import { useCan } from "@/components/useCan";
import { writeBytes } from "@/format/bytes";
import { useFormat } from "@/format/useFormat";

export type Context = ReturnType<typeof useS3Context>;
export type Focus = HTMLElement | null;

/** What the columns, menus and dialogs of buckets and S3 users need. */
export function useS3Context() {
  const { t } = useTranslation("buckets");
  const { t: common } = useTranslation();
  const [fsid, format, can, client] = [useFsid(), useFormat(), useCan(), useQueryClient()];
  return useMemo(() => ({ t, common, fsid, format, can, client }), [t, common, fsid, format, can, client]);
}

export function offered(offers: [boolean, RowAction][]): RowAction[] {
  return offers.filter(([allowed]) => allowed).map(([, action]) => action);
}

export function quotaFields({ t }: Context, prefix = "", more: Partial<FormField> = {}): FormField[] {
  const common = { whenEmpty: 0, placeholder: t("quota.none"), ...more };
  return [
    { name: `${prefix}quota_bytes`, label: t(prefix ? "quota.bytesOfEach" : "quota.bytes"), kind: "bytes", ...common },
    { name: `${prefix}quota_objects`, label: t(prefix ? "quota.objectsOfEach" : "quota.objects"), kind: "integer", min: 0, ...common },
  ];
}

export function quotaValues(bytes?: number | null, objects?: number | null, prefix = "") {
  return { [`${prefix}quota_bytes`]: writeBytes(bytes ?? 0), [`${prefix}quota_objects`]: String(objects || "") };
}
