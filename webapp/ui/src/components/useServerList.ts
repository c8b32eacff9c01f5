import { type QueryKey, useInfiniteQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { api, type Reply, reply } from "@/api/client";
import { catchUp } from "@/api/read";
import type { Page } from "@/api/types";
import type { Query } from "./Card";
import type { Remote } from "./DataTable";

/** So many rows at once; the API gives 1,000 at most. */
const PAGE = 200;

export interface ServerList<T> {
  rows: T[];
  remote: Remote;
  /** For a card: its first page, or why there is none. */
  query: Query<Page<T>>;
}

/**
 * A paginated list that the server filters and sorts by the API parameters in `query` (`sort`,
 * `<field>__contains`, …). Events and requests take no `limit` with `sort`; see docs/api.md, "Lists".
 * `behind`: rows may lag the stream (`catchUp`). `every`: polling interval in milliseconds for data that the
 * stream does not cover; such a list is also refetched whenever it is opened.
 */
export function useServerList<T>(
  queryKey: QueryKey,
  path: string,
  query: Record<string, string | undefined>,
  { behind = false, every }: { behind?: boolean; every?: number } = {},
): ServerList<T> {
  const words = useMemo(
    () => Object.fromEntries(Object.entries(query).filter(([, value]) => value !== undefined && value !== "")),
    [query],
  );
  const pages = useInfiniteQuery<Reply<Page<T>>, Error, { pages: Reply<Page<T>>[] }, QueryKey, string | null>({
    queryKey: [...queryKey, words],
    initialPageParam: null,
    queryFn: ({ pageParam, signal }) => {
      const call = api.GET as (path: string, init: object) => Promise<{ data?: Page<T>; response: Response }>;
      const next = pageParam === null ? { ...words, limit: String(PAGE) } : fromLink(pageParam);
      return reply(call(path, { params: { query: next }, signal }));
    },
    getNextPageParam: ({ data }) => data.next ?? null,
    placeholderData: (known) => known,
    ...(behind ? { refetchInterval: ({ state }) => catchUp(mostOutdated(state.data?.pages), state.error) } : {}),
    ...(every ? { staleTime: 0, refetchInterval: every } : {}),
  });
  const { data, error, isPending, refetch, hasNextPage, isFetchingNextPage, isFetchNextPageError, fetchNextPage } =
    pages;
  const rows = useMemo(() => data?.pages.flatMap((page) => page.data.results) ?? [], [data]);
  return {
    rows,
    query: { data: data?.pages[0], error, isPending, refetch },
    remote: {
      total: data?.pages[0]?.data.count,
      // A failed page is retried by the card's "Try again", not by the table.
      hasMore: hasNextPage && !isFetchNextPageError,
      loading: isFetchingNextPage,
      loadMore: () => void fetchNextPage(),
    },
  };
}

/** The server caches each pool by itself, so a later page can be behind while the first is not. */
function mostOutdated<T>(pages: Reply<T>[] = []): Reply<T> | undefined {
  return pages.find((page) => page.behind) ?? pages[0];
}

function fromLink(link: string): Record<string, string> {
  return Object.fromEntries(new URL(link, window.location.origin).searchParams);
}
