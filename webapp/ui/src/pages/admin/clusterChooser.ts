import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { clusterLabel } from "@/api/clusters";
import { queries } from "@/api/queries";
import type { FormField, FormValues } from "@/components/sheets";

/** fsids; null is every cluster, and the empty list is none. */
type Limit = readonly string[] | null | undefined;

export interface LimitValues {
  limited?: boolean;
  clusters?: string[];
}

export interface Chooser {
  label: (limit: Limit) => string;
  /** They also offer those of `current` that Calamari does not know now, so that saving keeps them. */
  fields: (current: Limit) => FormField<LimitValues>[];
}

export function useClusterChooser(): Chooser {
  const { t } = useTranslation("admin");
  const rows = useQuery(queries.clusters()).data?.data;
  return useMemo(() => {
    const known = rows ?? [];
    const names = new Map(known.map((one) => [one.id, clusterLabel(one, known)]));
    const name = (fsid: string) => names.get(fsid) ?? fsid;
    return {
      label: (limit) => (limit ? limit.map(name).join(", ") || t("limit.none") : t("limit.all")),
      fields: (current) => [
        { name: "limited", label: t("limit.limited"), kind: "switch" },
        {
          name: "clusters",
          label: t("limit.clusters"),
          help: t("limit.help"),
          kind: "checks",
          options: [...new Set([...names.keys(), ...(current ?? [])])].map((fsid) => ({
            value: fsid,
            label: name(fsid),
          })),
          when: (values) => values.limited === true,
        },
      ],
    };
  }, [rows, t]);
}

export function limitValues(limit: Limit): FormValues {
  return { limited: Boolean(limit), clusters: limit?.join(" ") ?? "" };
}

/** The API has one field for the form's two. A form of changes has only those that changed. */
export function withClusters<V extends LimitValues>({ limited, clusters, ...rest }: V) {
  return { ...rest, clusters: limited === undefined ? clusters : limited ? (clusters ?? []) : null };
}
