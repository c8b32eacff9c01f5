import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { queries } from "@/api/queries";

/** The cluster of the address, unless it is not listed; on pages of the whole server the one that was shown last, or the first. */
export function useShownCluster(addressed: string | undefined): string | undefined {
  const clusters = useQuery(queries.clusters()).data?.data;
  const [last, setLast] = useState(addressed);
  if (addressed && addressed !== last) setLast(addressed);
  if (addressed) return clusters?.every(({ id }) => id !== addressed) ? undefined : addressed;
  return clusters?.find(({ id }) => id === last)?.id ?? clusters?.[0]?.id;
}
