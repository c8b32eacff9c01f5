import { partialMatchKey, type QueryClient, type QueryKey } from "@tanstack/react-query";
import { keys } from "@/api/keys";
import { Coalescer } from "./coalesce";

/** Other reloads wait at most this many milliseconds for an overview's summary. */
export const SUMMARY_FIRST = 2_000;

/** Reloads queries, but lets a read that is under way end first. A busy fleet would otherwise never be shown. */
export function patientReloader(client: QueryClient, delay: number): Coalescer<QueryKey> {
  const reloader: Coalescer<QueryKey> = new Coalescer(delay, (due) => {
    for (const queryKey of due) {
      if (client.isFetching({ queryKey })) reloader.add(queryKey);
      else void client.invalidateQueries({ queryKey });
    }
  });
  return reloader;
}

/** Reloads queries after the summary. When many overviews are open, the server then gives all their verdicts first. */
export function reloaderAfterSummary(client: QueryClient, delay: number): Coalescer<QueryKey> {
  let waited = 0;
  const reloader: Coalescer<QueryKey> = new Coalescer(delay, (due) => {
    if (waited < SUMMARY_FIRST && client.isFetching({ predicate: isSummary })) {
      waited += delay;
      for (const queryKey of due) reloader.add(queryKey);
      return;
    }
    waited = 0;
    for (const queryKey of due) void client.invalidateQueries({ queryKey });
  });
  return reloader;
}

function isSummary({ queryKey }: { queryKey: QueryKey }): boolean {
  return partialMatchKey(queryKey, keys.summary(String(queryKey[1])));
}
