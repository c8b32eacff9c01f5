/** What the pages read. The stream keeps it fresh; nothing here polls while the stream is live. */

import { queryOptions, type QueryFunctionContext } from "@tanstack/react-query";
import { api, type Reply, reply, wholeList } from "./client";
import { keys } from "./keys";
import { read } from "./read";
import type {
  ClusterRow,
  EventRow,
  KeyRow,
  MonRow,
  OsdRow,
  Page,
  PoolRow,
  RequestRow,
  ServerRow,
  UserRow,
} from "./types";

type Signal = Pick<QueryFunctionContext, "signal">;

export const queries = {
  me: () =>
    queryOptions<Reply<UserRow>>({
      queryKey: keys.me(),
      queryFn: ({ signal }: Signal) => reply(api.GET("/api/v2/user/{id}", { params: { path: { id: "me" } }, signal })),
    }),

  info: () => read("/api/v2/info", { key: ["info"] }),

  clusters: () =>
    queryOptions<Reply<ClusterRow[]>>({
      queryKey: keys.clusters(),
      queryFn: async ({ signal }: Signal) => {
        const found = await wholeList(api.GET("/api/v2/cluster", { signal }));
        // The API's `name` is that of the ceph.conf, the same for most clusters.
        return { ...found, data: found.data.map((row) => ({ ...row, name: row.display_name })) };
      },
    }),

  osds: (fsid: string) =>
    queryOptions<Reply<OsdRow[]>>({
      queryKey: keys.resource(fsid, "osd"),
      queryFn: ({ signal }: Signal) =>
        wholeList(api.GET("/api/v2/cluster/{fsid}/osd", { params: { path: { fsid } }, signal })),
    }),

  pools: (fsid: string) =>
    queryOptions<Reply<PoolRow[]>>({
      queryKey: keys.resource(fsid, "pool"),
      queryFn: ({ signal }: Signal) =>
        wholeList(api.GET("/api/v2/cluster/{fsid}/pool", { params: { path: { fsid } }, signal })),
    }),

  mons: (fsid: string) =>
    queryOptions<Reply<MonRow[]>>({
      queryKey: keys.resource(fsid, "mon"),
      queryFn: ({ signal }: Signal) =>
        wholeList(api.GET("/api/v2/cluster/{fsid}/mon", { params: { path: { fsid } }, signal })),
    }),

  servers: (fsid: string) =>
    queryOptions<Reply<ServerRow[]>>({
      queryKey: keys.resource(fsid, "server"),
      queryFn: ({ signal }: Signal) =>
        wholeList(api.GET("/api/v2/cluster/{fsid}/server", { params: { path: { fsid } }, signal })),
    }),

  allServers: () =>
    queryOptions<Reply<ServerRow[]>>({
      queryKey: keys.servers(),
      queryFn: ({ signal }: Signal) => wholeList(api.GET("/api/v2/server", { signal })),
    }),

  agents: () =>
    queryOptions<Reply<KeyRow[]>>({
      queryKey: keys.agents(),
      queryFn: ({ signal }: Signal) => wholeList(api.GET("/api/v2/key", { signal })),
    }),

  requests: (fsid: string) =>
    queryOptions<Reply<Page<RequestRow>>>({
      queryKey: keys.requests(fsid),
      queryFn: ({ signal }: Signal) =>
        reply(
          api.GET("/api/v2/cluster/{fsid}/request", { params: { path: { fsid }, query: { page_size: 20 } }, signal }),
        ),
    }),

  events: (fsid: string) =>
    queryOptions<Reply<Page<EventRow>>>({
      queryKey: keys.events(fsid),
      queryFn: ({ signal }: Signal) =>
        reply(
          api.GET("/api/v2/cluster/{fsid}/event", { params: { path: { fsid }, query: { page_size: 50 } }, signal }),
        ),
    }),
};
