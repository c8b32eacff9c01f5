import { useLive } from "@/api/live";
import type { Query } from "@/components/Card";
import { useNow } from "@/format/useNow";

/** As long as the server keeps the verdict of a grant. */
const VERDICT_LIFETIME_MS = 15_000;

/** Whether the query's reply is recent enough to say that a host may go down. A poll can hang without failing. */
export function useIsGrantCurrent(fsid: string, { data: reply, error }: Query<unknown>): boolean {
  const now = useNow();
  const { outage, contacts } = useLive();
  if (!reply || reply.stale || error) return false;
  if (outage || contacts[fsid]?.stale) return false;
  return now - reply.fetchedAt < VERDICT_LIFETIME_MS;
}
