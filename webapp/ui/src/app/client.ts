import { QueryClient } from "@tanstack/react-query";
import { ApiProblem } from "@/api/problem";

/** Retry interval after a failed load, and polling interval without a stream; ms. */
export const POLL = 10_000;

/** The stream reports changes, so data stays fresh until then. Only temporary errors are retried automatically. */
export function makeQueryClient(): QueryClient {
  return new QueryClient({
    defaultOptions: {
      queries: {
        staleTime: Number.POSITIVE_INFINITY,
        gcTime: 5 * 60_000,
        refetchOnWindowFocus: false,
        refetchOnReconnect: false,
        networkMode: "always",
        retry: (count, error) => error instanceof ApiProblem && error.temporary && count < 1,
        retryDelay: 500,
        refetchInterval: ({ state: { error } }) => (error instanceof ApiProblem && error.temporary ? POLL : false),
      },
      mutations: { networkMode: "always" },
    },
  });
}
