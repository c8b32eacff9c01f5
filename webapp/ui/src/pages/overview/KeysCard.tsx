import { useQuery } from "@tanstack/react-query";
import { lazy, Suspense } from "react";
import { waitingHosts } from "@/api/minions";
import { queries } from "@/api/queries";

const WaitingKeys = lazy(() => import("./WaitingKeys"));

/** Pending minion keys; loaded and shown only when there are any. */
export function KeysCard() {
  const query = useQuery(queries.agents());
  const waiting = waitingHosts(query.data?.data);
  if (waiting.length === 0) return null;
  return (
    <Suspense fallback={null}>
      <WaitingKeys query={query} waiting={waiting} />
    </Suspense>
  );
}
