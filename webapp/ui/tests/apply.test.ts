import { QueryClient, type QueryKey, QueryObserver } from "@tanstack/react-query";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { Reply } from "@/api/client";
import { keys } from "@/api/keys";
import type { ClusterRow, EventRow, OsdRow, Page, RequestRow, ServerRow } from "@/api/types";
import { patchOsds, StreamApplier, upsertRow } from "@/stream/apply";
import { Coalescer } from "@/stream/coalesce";
import { LiveStore } from "@/api/live";
import type { LogLine } from "@/stream/logLines";
import type { StreamMessage } from "@/stream/messages";

const FSID = "f0f0";
const reply = <T>(data: T): Reply<T> => ({
  data,
  fetchedAt: Date.now(),
  confirmedAt: null,
  stale: false,
  allow: new Set(),
});
const message = (type: string, data: unknown, fsid: string | null = FSID) =>
  ({ id: "i-1", type, fsid, data }) as StreamMessage;
const osd = (id: number) => ({ id, up: true, in: true }) as OsdRow;

let client: QueryClient;
let live: LiveStore;
let stale: QueryKey[];
let requests: RequestRow[];
let applier: StreamApplier;

beforeEach(() => {
  client = new QueryClient();
  live = new LiveStore();
  stale = [];
  requests = [];
  const collector = { add: (key: QueryKey) => stale.push(key) } as unknown as Coalescer<QueryKey>;
  applier = new StreamApplier(
    client,
    live,
    collector,
    (row) => requests.push(row),
    () => undefined,
  );
});

describe("a cluster", () => {
  it("has the list of connections read again when its connection changes", () => {
    applier.message(message("cluster", { resources: ["pool"] }));
    expect(stale).not.toContainEqual(keys.connections());
    applier.message(message("cluster", { resources: ["connection"] }));
    expect(stale).toContainEqual(keys.connections());
  });

  it("is asked about again when Calamari begins to run its daemons, and not each time", () => {
    const told = message("map", { map: "orchestrator", version: 1, resources: ["host"], summary: {} });
    const known = (orchestrated: boolean) => client.setQueryData(keys.clusters(), reply([{ id: FSID, orchestrated }]));
    known(false);
    applier.message(told);
    expect(stale).toContainEqual(keys.clusters());
    expect(stale).toContainEqual(keys.resource(FSID, "host"));
    known(true);
    stale.length = 0;
    applier.message(told);
    expect(stale).not.toContainEqual(keys.clusters());
  });
});

describe("the greeting of the stream", () => {
  const hello = message("hello", { instance: "i", version: "2" }, null);
  const read = () => client.setQueryData(keys.resource(FSID, "osd"), { ...reply([]), fetchedAt: Date.now() - 500 });
  const isOld = () => client.getQueryState(keys.resource(FSID, "osd"))!.isInvalidated;

  it("makes what was asked for before it old, once", () => {
    read();
    applier.message(hello);
    expect(isOld()).toBe(true);
    read();
    applier.message(hello);
    expect(isOld()).toBe(false);
  });

  it("changes nothing when the stream goes on from where the page was made", () => {
    const none = () => undefined;
    applier = new StreamApplier(client, live, { add: none } as unknown as Coalescer<QueryKey>, none, none, true);
    read();
    applier.message(hello);
    expect(isOld()).toBe(false);
  });
});

describe("statistics that change without a new map", () => {
  const told = (used: number) => applier.message(message("status", { pgmap: { bytes_used: used } }));
  const space = () => {
    const queryKey = keys.resource(FSID, "df");
    client.setQueryData(queryKey, { ...reply({}), confirmedAt: Date.now() });
    new QueryObserver(client, { queryKey, queryFn: () => new Promise(() => undefined), staleTime: Infinity }).subscribe(
      () => undefined,
    );
    return queryKey;
  };

  beforeEach(() => vi.useFakeTimers());
  afterEach(() => vi.useRealTimers());

  it("take the place of those shown, and leave the rest", () => {
    client.setQueryData(keys.resource(FSID, "status"), reply({ fsid: FSID, pgmap: { bytes_used: 1 } }));
    told(2);
    expect(client.getQueryData<Reply<unknown>>(keys.resource(FSID, "status"))!.data).toEqual({
      fsid: FSID,
      pgmap: { bytes_used: 2 },
    });
  });

  it("have space read again while it changes, and once more when it has changed", async () => {
    const key = space();
    await vi.advanceTimersByTimeAsync(5000);
    told(2);
    expect(stale).toEqual([]);
    await vi.advanceTimersByTimeAsync(5000);
    told(2);
    expect(stale).toEqual([key]);
  });

  it("leave space alone that was read after they changed", async () => {
    told(2);
    await vi.advanceTimersByTimeAsync(10);
    space();
    await vi.advanceTimersByTimeAsync(60_000);
    told(2);
    expect(stale).toEqual([]);
  });
});

describe("a message of the stream", () => {
  it("about a new OSD map changes the named OSDs at once and asks for the rest", () => {
    client.setQueryData(keys.resource(FSID, "osd"), reply([osd(0), osd(1)]));
    applier.message(
      message("map", {
        map: "osd_map",
        version: 7,
        resources: ["osd", "pool"],
        summary: { changed: [{ id: 1, up: true, in: false }] },
      }),
    );
    const rows = client.getQueryData<Reply<OsdRow[]>>(keys.resource(FSID, "osd"))!.data;
    expect(rows.map((row) => row.in)).toEqual([true, false]);
    expect(stale).toEqual([
      keys.syncObject(FSID, "osd_map"),
      keys.resource(FSID, "status"),
      keys.resource(FSID, "osd"),
      keys.resource(FSID, "pool"),
    ]);
  });

  it("about an event puts it on top, once", () => {
    client.setQueryData(keys.events(FSID), reply<Page<EventRow>>({ count: 0, results: [] }));
    const event = message("event", { id: 5, message: "OSD 0 went out" });
    applier.message(event);
    applier.message(event);
    const page = client.getQueryData<Reply<Page<EventRow>>>(keys.events(FSID))!.data;
    expect(page.results.map((row) => row.id)).toEqual([5]);
  });

  it("about a request replaces the row and notifies its listener", () => {
    const known = { id: "r", state: "submitted" } as RequestRow;
    client.setQueryData(keys.requests(FSID), reply<Page<RequestRow>>({ count: 1, results: [known] }));
    applier.message(message("request", { id: "r", state: "complete" }));
    const page = client.getQueryData<Reply<Page<RequestRow>>>(keys.requests(FSID))!.data;
    expect(page.results).toEqual([{ id: "r", state: "complete" }]);
    expect(requests).toHaveLength(1);
  });

  it("about a server keeps what only the cluster knows of it, and asks about a new one", () => {
    const row = { fqdn: "a", hostname: "a", frontend_addr: "10.0.0.1" } as ServerRow;
    client.setQueryData(keys.resource(FSID, "server"), reply([row]));
    applier.message(message("server", { fqdn: "a", hostname: "renamed" }, null));
    const rows = client.getQueryData<Reply<ServerRow[]>>(keys.resource(FSID, "server"))!.data;
    expect(rows).toEqual([{ fqdn: "a", hostname: "renamed", frontend_addr: "10.0.0.1" }]);
    applier.message(message("server", { fqdn: "b" }, null));
    expect(stale).toContainEqual(keys.resource(FSID, "server"));
  });

  it("about lost contact makes the cluster stale with its age", () => {
    applier.message(message("contact", { age: 40, stale: true, error: "no mon" }));
    const contact = live.get().contacts[FSID]!;
    expect(contact.stale).toBe(true);
    expect(Math.round((Date.now() - contact.confirmedAt) / 1000)).toBe(40);
    expect(contact.error).toBe("no mon");
  });

  it("about contact outweighs what a reply made of older maps says", () => {
    live.hearReply(FSID, 40, true);
    expect(live.get().contacts[FSID]!.stale).toBe(true);
    live.setLink({ state: "live", since: Date.now(), error: null });
    applier.message(message("contact", { age: 0, stale: false, error: null }));
    live.hearReply(FSID, 40, true);
    expect(live.get().contacts[FSID]!.stale).toBe(false);
    live.setLink({ state: "polling", since: Date.now(), error: null });
    live.hearReply(FSID, 40, true);
    expect(live.get().contacts[FSID]!.stale).toBe(true);
  });

  it("about the service reports that it is away, until it is back", () => {
    applier.message(message("service", { up: false, error: "gone" }, null));
    expect(live.get().outage?.error).toBe("gone");
    applier.message(message("service", { up: true, error: null }, null));
    expect(live.get().outage).toBeNull();
  });

  it("about a key that begins to wait asks for the keys", () => {
    applier.message(message("key", { id: "node9", status: "pre" }, null));
    expect(stale).toEqual([keys.agents()]);
  });

  it("about command output follows what is known, and asks again about a gap", () => {
    const key = keys.output(FSID, "r");
    const said = (offset: number, text: string, more = {}) =>
      message("output", {
        id: "r",
        offset,
        text,
        next: offset + text.length,
        total: offset + text.length,
        finished: false,
        ...more,
      });
    applier.message(said(0, "nobody reads it"));
    expect(client.getQueryData(key)).toBeUndefined();
    client.setQueryData(key, reply({ id: "r", offset: 0, text: "one ", next: 4, total: 4, finished: false }));
    applier.message(said(4, "two "));
    applier.message(said(4, "two "));
    expect(client.getQueryData<Reply<{ text: string; next: number }>>(key)!.data).toMatchObject({
      text: "one two ",
      next: 8,
    });
    expect(stale).toEqual([]);
    applier.message(said(20, "five"));
    expect(stale).toEqual([key]);
    // The response ends in the middle of the output that was streamed meanwhile.
    client.setQueryData(
      key,
      reply({ id: "r", offset: 0, text: "one two and three, fi", next: 22, total: 22, finished: false }),
    );
    applier.message(said(24, "six"));
    expect(client.getQueryData<Reply<{ text: string; next: number }>>(key)!.data).toMatchObject({
      text: "one two and three, fivesix",
      next: 27,
    });
  });

  it("about a health report changes the cluster in the list of all", () => {
    const row = { id: FSID, name: "ceph", health: "HEALTH_OK" } as ClusterRow;
    client.setQueryData(keys.clusters(), reply([row, { ...row, id: "other" }]));
    applier.message(
      message("map", {
        map: "health",
        version: 8,
        resources: ["health"],
        summary: { status: "HEALTH_WARN", checks: 1 },
      }),
    );
    const rows = client.getQueryData<Reply<ClusterRow[]>>(keys.clusters())!.data;
    expect(rows.map(({ health }) => health)).toEqual(["HEALTH_WARN", "HEALTH_OK"]);
  });

  it("makes nothing current that is out of date: a page that opens later reads it again", async () => {
    const all: QueryKey[] = [
      keys.resource(FSID, "osd"),
      keys.events(FSID),
      keys.resource(FSID, "server"),
      [...keys.resource(FSID, "log_entry"), "*", "info"],
    ];
    client.setQueryData(all[0]!, reply([osd(1)]));
    client.setQueryData(all[1]!, reply<Page<EventRow>>({ count: 0, results: [] }));
    client.setQueryData(all[2]!, reply([{ fqdn: "a" } as ServerRow]));
    client.setQueryData(all[3]!, reply<LogLine[]>([]));
    await client.invalidateQueries();
    applier.message(
      message("map", {
        map: "osd_map",
        version: 7,
        resources: [],
        summary: { changed: [{ id: 1, up: false, in: true }] },
      }),
    );
    applier.message(message("event", { id: 5 }));
    applier.message(message("server", { fqdn: "a", hostname: "a" }, null));
    applier.message(message("log", { lines: [{ id: "1", channel: "cluster", level: "info" }], dropped: 0 }));
    expect(client.getQueryData<Reply<OsdRow[]>>(all[0]!)!.data[0]!.up).toBe(false);
    expect(client.getQueryData<Reply<LogLine[]>>(all[3]!)!.data).toHaveLength(1);
    expect(all.map((key) => client.getQueryState(key)!.isInvalidated)).toEqual([true, true, true, true]);
  });

  it("to resync makes everything ask again", () => {
    client.setQueryData(keys.clusters(), reply([]));
    applier.message(message("resync", {}, null));
    expect(client.getQueryState(keys.clusters())?.isInvalidated).toBe(true);
  });
});

describe("rows", () => {
  it("keep their identity when nothing about them changed", () => {
    const rows = [osd(0), osd(1)];
    const patched = patchOsds(rows, [{ id: 0, up: false, in: true }]);
    expect(patched[0]).not.toBe(rows[0]);
    expect(patched[1]).toBe(rows[1]);
    expect(patchOsds(rows, [])).toBe(rows);
  });

  it("are cut at the end when there are too many", () => {
    expect(upsertRow([{ id: 2 }, { id: 1 }], { id: 3 }, 2)).toEqual([{ id: 3 }, { id: 2 }]);
  });
});

describe("the coalescer", () => {
  it("hands equal keys over once, after its delay", async () => {
    vi.useFakeTimers();
    const flushed: QueryKey[][] = [];
    const coalescer = new Coalescer<QueryKey>(50, (list) => flushed.push(list));
    coalescer.add(["a"]);
    coalescer.add(["b"]);
    coalescer.add(["a"]);
    await vi.advanceTimersByTimeAsync(49);
    expect(flushed).toEqual([]);
    await vi.advanceTimersByTimeAsync(1);
    expect(flushed).toEqual([[["a"], ["b"]]]);
    vi.useRealTimers();
  });
});
