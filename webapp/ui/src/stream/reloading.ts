import type { QueryClient, QueryKey } from "@tanstack/react-query";
import { Coalescer } from "./coalesce";

/** Other reloads wait at most this many milliseconds for an overview's summary. */
export const SUMMARY_FIRST = 2_000;

/** Reloads queries, but lets a read that is under way end first. A busy fleet would otherwise never be shown. */
export function patientReloader(client: QueryClient, delay: number): Coalescer<QueryKey> {
  const reloader: Coalescer<QueryKey> = new Coalescer(delay, (keys) => {
    for (const queryKey of keys) {
      if (client.isFetching({ queryKey })) reloader.add(queryKey);
      else void client.invalidateQueries({ queryKey });
    }
  });
  return reloader;
}

/** Reloads queries after the summary. When many overviews are open, the server then gives all their verdicts first. */
export function reloaderAfterSummary(client: QueryClient, delay: number): Coalescer<QueryKey> {
  let waited = 0;
  const reloader: Coalescer<QueryKey> = new Coalescer(delay, (keys) => {
    if (waited < SUMMARY_FIRST && client.isFetching({ predicate: isSummary })) {
      waited += delay;
      for (const queryKey of keys) reloader.add(queryKey);
      return;
    }
    waited = 0;
    for (const queryKey of keys) void client.invalidateQueries({ queryKey });
  });
  return reloader;
}

function isSummary({ queryKey }: { queryKey: QueryKey }): boolean {
  return queryKey[0] === "cluster" && queryKey[2] === "summary";
}
