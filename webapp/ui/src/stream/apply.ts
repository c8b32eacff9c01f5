import type { QueryClient, QueryKey } from "@tanstack/react-query";
import { clearPrefetched } from "@/api/ahead";
import type { Reply } from "@/api/client";
import { keys } from "@/api/keys";
import type { ClusterRow, EventRow, OsdRow, Page, RequestRow, ServerRow } from "@/api/types";
import type { Coalescer } from "./coalesce";
import type { LiveStore } from "@/api/live";
import { addLogLines } from "./logLines";
import { patch } from "./patch";
import type { StatusUpdate, MapSummary, ProgramOutput, StreamMessage, StreamSignal } from "./messages";

/** How many rows the lists that grow by the stream keep. */
const KEEP_EVENTS = 200;
const KEEP_REQUESTS = 50;
/** Parts of a program's output that wait for what comes before them. */
const MOST_WAITING = 100;

/** Refetched while and after space changes; nothing else reports them. */
const OF_SPACE = ["df", "osd_df", "breakdown"];
/** Maximum age meanwhile, in ms, plus an amount per row: 10,000 OSDs are expensive. */
const SPACE_AGE = 8_000;
const ROW_AGE = 5;

/** A newer row in front, an already known row replaced in place. */
export function upsertRow<T extends { id: string | number }>(rows: T[], row: T, keep: number): T[] {
  const at = rows.findIndex((known) => known.id === row.id);
  if (at >= 0) return rows.with(at, row);
  return [row, ...rows].slice(0, keep);
}

/** Keeps only unfinished and failed requests. */
export function openRows(rows: RequestRow[], row: RequestRow): RequestRow[] {
  const others = rows.filter(({ id }) => id !== row.id);
  return row.phase === "complete" || row.phase === "cancelled" ? others : [row, ...others];
}

/** Apply what an `osd_map` summary says about single OSDs; rows not named keep their identity. */
export function patchOsds(rows: OsdRow[], changed: MapSummary["changed"]): OsdRow[] {
  if (!changed?.length) return rows;
  const byId = new Map(changed.map((osd) => [osd.id, osd]));
  return rows.map((row) => {
    const osd = byId.get(row.id);
    return osd && (osd.up !== row.up || osd.in !== row.in) ? { ...row, up: osd.up, in: osd.in } : row;
  });
}

/**
 * Turns signals of the stream into changes of the query cache.
 *
 * Small rows are written into the cache; what a new map touches is invalidated, coalesced, and
 * fetched again by the cards that are on the screen.
 */
export class StreamApplier {
  private readonly said = new Map<string, ProgramOutput[]>();

  constructor(
    private readonly client: QueryClient,
    private readonly live: LiveStore,
    private readonly stale: Coalescer<QueryKey>,
    private readonly onRequest: (row: RequestRow) => void,
    private readonly onSignedOut: () => void,
    /** The stream resumes from the page's position, so nothing is missed. */
    private greeted = false,
  ) {}

  /** What was counted last in each cluster, and since when; epoch ms. */
  private readonly counted = new Map<string, { what: string; since: number }>();

  signal = (signal: StreamSignal): void => {
    if (signal.kind === "message") {
      this.message(signal.message);
      return;
    }
    const before = this.live.get().link.state;
    this.live.setLink(signal.status);
    if (signal.status.state === "signed-out") this.onSignedOut();
    // The stream resumes without loss, but failed queries must be refetched.
    if (signal.status.state === "live" && before !== "live") this.refetchFailed();
  };

  message(message: StreamMessage): void {
    const { fsid } = message;
    switch (message.type) {
      case "hello":
        // Replies that left before the stream was up may miss a change that the stream did not carry.
        clearPrefetched();
        if (!this.greeted) this.refetchOlderThan(Date.now());
        this.greeted = true;
        // If the service is down, the web server reports that right after its greeting.
        this.live.setOutage(null);
        break;
      case "resync":
        void this.client.invalidateQueries();
        break;
      case "map":
        if (fsid) this.map(fsid, message.data);
        break;
      case "event":
        this.event(keys.events(fsid ?? undefined), message.data);
        if (fsid) this.event(keys.events(), message.data);
        // Lists that the server filters know best whether it belongs to them.
        if (fsid) this.stale.add([...keys.events(fsid), "list"]);
        // Events without a cluster are about hosts: their minion keys may have changed.
        else this.stale.add(keys.agents());
        // Of all clusters and of none: a host's.
        this.stale.add([...keys.events(), "list"]);
        break;
      case "request":
        if (fsid) {
          this.change<RequestRow>(keys.requests(fsid), (rows) => upsertRow(rows, message.data, KEEP_REQUESTS));
          this.change<RequestRow>(keys.tray(fsid), (rows) => openRows(rows, message.data));
          this.stale.add([...keys.requests(fsid), "list"]);
          this.stale.add([...keys.requests(fsid), "one", message.data.id]);
          // What we did ourselves the stream leaves out of the audit log, and a mute has its reason by then.
          if (message.data.phase === "complete") {
            this.stale.add([...keys.resource(fsid, "log_entry"), "audit"]);
            this.stale.add([...keys.resource(fsid, "log_entry"), "*"]);
            this.stale.add(keys.resource(fsid, "health_check"));
          }
        }
        this.onRequest(message.data);
        break;
      case "log":
        if (fsid) addLogLines(this.client, fsid, message.data.lines);
        if (fsid && message.data.dropped > 0) this.stale.add(keys.resource(fsid, "log_entry"));
        break;
      case "output":
        if (fsid) this.output(fsid, message.data);
        break;
      case "server":
        this.server(message.data);
        break;
      case "key":
        this.stale.add(keys.agents());
        break;
      case "service":
        this.live.setOutage(message.data.up ? null : (message.data.error ?? ""));
        if (message.data.up) this.refetchFailed();
        break;
      case "status":
        if (fsid) this.status(fsid, message.data);
        break;
      case "cluster":
        this.stale.add(keys.clusters());
        if (message.data.resources.includes("connection")) this.stale.add(keys.connections());
        if (message.data.resources.includes("work")) this.stale.add(keys.work());
        if (message.data.resources.includes("recovery_plan")) this.stale.add(keys.recovery());
        if (fsid) for (const resource of message.data.resources) this.stale.add(keys.resource(fsid, resource));
        break;
      case "contact":
        if (fsid) this.contact(fsid, message.data);
        break;
    }
  }

  private map(fsid: string, data: { map: string; resources: string[]; summary: MapSummary }): void {
    if (data.map === "osd_map") {
      patch<OsdRow[]>(this.client, keys.resource(fsid, "osd"), (rows) => patchOsds(rows, data.summary?.changed));
    }
    const health = data.map === "health" && data.summary?.status;
    if (health) {
      patch<ClusterRow[]>(this.client, keys.clusters(), (rows) =>
        rows.map((row) => (row.id === fsid ? { ...row, health: row.health && health, last_health: health } : row)),
      );
    }
    // A cluster becomes `orchestrated` with its first managed host.
    if (data.map === "orchestrator") {
      this.stale.add(keys.declared());
      const clusters = this.client.getQueryData<Reply<ClusterRow[]>>(keys.clusters())?.data;
      if (clusters?.some(({ id, orchestrated }) => id === fsid && !orchestrated)) this.stale.add(keys.clusters());
    }
    this.stale.add(keys.syncObject(fsid, data.map));
    // A digest of several maps, and of the managers, which have none that is followed.
    this.stale.add(keys.resource(fsid, "status"));
    for (const resource of data.resources) this.stale.add(keys.resource(fsid, resource));
  }

  private event(key: QueryKey, row: EventRow): void {
    this.change<EventRow>(key, (rows) => upsertRow(rows, row, KEEP_EVENTS));
  }

  private change<T>(key: QueryKey, results: (rows: T[]) => T[]): void {
    patch<Page<T>>(this.client, key, (page) => ({ ...page, results: results(page.results) }));
  }

  private server(row: ServerRow | { fqdn: string; removed: true }): void {
    // The daemons of unmanaged hosts change without an `orchestrator` map.
    if ("services" in row) for (const { fsid } of row.services) this.stale.add(keys.resource(fsid, "service"));
    for (const query of this.client.getQueryCache().findAll({ predicate: isServerList })) {
      const known = (query.state.data as Reply<ServerRow[]> | undefined)?.data;
      const old = known?.find((server) => server.fqdn === row.fqdn);
      if ("removed" in row || !old) {
        // Only the service knows which clusters a new server belongs to: refetch.
        this.stale.add(query.queryKey);
        this.stale.add(keys.agents());
        continue;
      }
      if (JSON.stringify(old.agent) !== JSON.stringify(row.agent)) this.stale.add(keys.agents());
      // Rows below a cluster have fields more than the one that came.
      patch<ServerRow[]>(this.client, query.queryKey, (rows) =>
        rows.map((server) => (server === old ? { ...old, ...row } : server)),
      );
    }
  }

  /**
   * Appends contiguous output. After a gap, chunks wait until the missing part is fetched: on a busy machine
   * that takes longer than the next chunk.
   */
  private output(fsid: string, said: ProgramOutput): void {
    const key = keys.output(fsid, said.id);
    const state = this.client.getQueryState<Reply<ProgramOutput>>(key);
    const known = state?.data?.data;
    if (!known) return;
    const waiting = [...(this.said.get(said.id) ?? []), said].slice(-MOST_WAITING);
    let { next, text } = known;
    for (const one of waiting) {
      if (one.offset > next || one.next <= next) continue;
      text += behind(one, next);
      next = one.next;
    }
    const gap = said.next > next;
    this.said.set(said.id, gap ? waiting : []);
    if (next > known.next)
      patch<ProgramOutput>(this.client, key, (data) => ({ ...data, text, next, total: said.total }));
    if (said.finished || (gap && state.fetchStatus !== "fetching")) this.stale.add(key);
  }

  private status(fsid: string, status: StatusUpdate): void {
    patch<StatusUpdate>(this.client, keys.resource(fsid, "status"), (known) => ({ ...known, ...status }));
    const now = Date.now();
    const what = `${status.pgmap?.bytes_used} ${status.pgmap?.num_objects}`;
    const before = this.counted.get(fsid);
    const since = before?.what === what ? before.since : now;
    this.counted.set(fsid, { what, since });
    for (const resource of OF_SPACE) {
      for (const { queryKey, state } of this.client
        .getQueryCache()
        .findAll({ queryKey: keys.resource(fsid, resource), type: "active" })) {
        const known = state.data as Reply<unknown[] | Partial<Page<unknown>>> | undefined;
        if (!known || state.fetchStatus !== "idle") continue;
        const rows = Array.isArray(known.data) ? known.data.length : (known.data.count ?? 0);
        const confirmed = known.confirmedAt ?? known.fetchedAt;
        if (confirmed <= since && now - confirmed > SPACE_AGE + rows * ROW_AGE) this.stale.add(queryKey);
      }
    }
  }

  private contact(fsid: string, data: { age: number; stale: boolean; error: string | null }): void {
    const clusters = this.client.getQueryData<Reply<{ id: string }[]>>(keys.clusters());
    if (clusters && !clusters.data.some((cluster) => cluster.id === fsid)) {
      this.stale.add(keys.clusters());
    }
    // The verdicts of all its replies change with the contact.
    const before = this.live.get().contacts[fsid];
    if (before && before.stale !== data.stale) {
      for (const key of [keys.cluster(fsid), keys.declared(), keys.alerts(), keys.fleet(), keys.recovery()])
        this.stale.add(key);
    }
    this.live.setContact(fsid, data.age, data.stale, data.error);
  }

  private refetchFailed(): void {
    void this.client.refetchQueries({ predicate: (query) => query.state.status === "error" });
  }

  private refetchOlderThan(time: number): void {
    void this.client.invalidateQueries({
      predicate: (query) =>
        query.state.fetchStatus === "fetching" ||
        ((query.state.data as Reply<unknown> | undefined)?.fetchedAt ?? time) < time,
    });
  }
}

/** The text of a message from that byte on. */
function behind({ offset, text }: ProgramOutput, byte: number): string {
  return offset === byte ? text : new TextDecoder().decode(new TextEncoder().encode(text).slice(byte - offset));
}

/** The list of all servers, and those of single clusters. */
function isServerList({ queryKey }: { queryKey: QueryKey }): boolean {
  return queryKey[0] === "servers" || (queryKey[0] === "cluster" && queryKey[2] === "server");
}
