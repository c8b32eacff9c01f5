import { Text } from "@mantine/core";
import { useParams } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import type { Reply } from "@/api/client";
import { formatDuration, secondsSince } from "@/format/age";
import { useNow } from "@/format/useNow";
import { useLive } from "@/api/live";

/** Data younger than this (seconds) counts as current: agent heartbeats are slower than our clock. */
const CURRENT = 30;

/**
 * The age of what a card shows, printed only when it is not the present: the server cannot read
 * this part of the cluster, we have lost the server, or the card could not be reloaded.
 */
export function Age({ reply, failed }: { reply: Reply<unknown>; failed: boolean }) {
  const { t, i18n } = useTranslation();
  const now = useNow();
  const { fsid } = useParams({ strict: false });
  const { link, contacts, outage } = useLive();
  const contact = fsid ? contacts[fsid] : undefined;
  const print = (key: "age" | "ageStale", since: number) => (
    <Text size="xs" className="calamari-quiet">
      {t(key, { age: formatDuration(secondsSince(since, now), i18n.language) })}
    </Text>
  );
  // The page says that once, in its StaleBanner.
  if (contact?.stale) return null;
  if (reply.stale) return print("ageStale", reply.confirmedAt ?? reply.fetchedAt);
  // While the stream is live, silence means that nothing changed.
  if (link.state === "live" && !outage && !failed) return null;
  const confirmed = reply.confirmedAt ?? reply.fetchedAt;
  return secondsSince(confirmed, now) < CURRENT ? null : print("age", confirmed);
}
