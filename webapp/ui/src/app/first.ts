import type { FetchQueryOptions, QueryClient } from "@tanstack/react-query";

/** How long a page may wait for its initial data; ms. */
const TIMEOUT = 100;

/**
 * Fetch a page's initial data and wait briefly: rendering once with content is faster than rendering empty
 * and again after each response.
 */
export async function loadInitialData(client: QueryClient, queries: readonly unknown[]): Promise<void> {
  const asked = queries.map((query) => client.prefetchQuery(query as FetchQueryOptions));
  await Promise.race([Promise.all(asked), new Promise((resolve) => setTimeout(resolve, TIMEOUT))]);
}
