import { useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Focus } from "@/components/sheets";
import { useS3Context } from "@/s3/data";

/** A key whose secret is offered: an existing one, or the one that a request adds to `known`. */
export interface Offer {
  user: string;
  key: { accessKey: string } | { requestId: string; known: string[] };
  returnTo: Focus;
}

export type UserContext = ReturnType<typeof useUserContext>[0];

export function useUserContext() {
  const s3 = useS3Context();
  const { t } = useTranslation("s3users");
  const [offer, setOffer] = useState<Offer | null>(null);
  return [useMemo(() => ({ ...s3, s3, t, setOffer }), [s3, t]), offer] as const;
}
