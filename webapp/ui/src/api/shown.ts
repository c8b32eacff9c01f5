/** Finds what a page shows of an object, and compares it with a later state. */

import type { Query, QueryClient } from "@tanstack/react-query";
import type { Action } from "./action";
import type { Reply } from "./client";

export type Members = Record<string, unknown>;

export interface Difference {
  field: string;
  before: unknown;
  now: unknown;
}

const CLUSTER = /(?<=^\/api\/v2)\/cluster\/[^/]+(?=\/)/;

/** The path of the object whose ETag the call takes; undefined if it creates one, or changes several. */
export function objectOf({ method, path, body }: Pick<Action, "method" | "path" | "body">): string | undefined {
  if (method !== "POST") return Array.isArray(body) ? undefined : path;
  const command = path.replace(CLUSTER, "").split("/").slice(5).join("/");
  // `pool/<id>/snapshot` is a list, not a command.
  return command === "" || command === "snapshot" ? undefined : path.slice(0, -command.length - 1);
}

export function repliesOf(query: Query): Reply<unknown>[] {
  // While a list with a new filter loads, its observer still shows the former rows.
  const data = (query.state.data ?? query.observers[0]?.getCurrentResult().data) as
    | (Reply<unknown> & { pages?: Reply<unknown>[] })
    | undefined;
  return (data?.pages ?? (data ? [data] : [])).filter(({ path }) => path !== undefined);
}

/** What the page is drawn from now, the oldest first. Replies are never changed in place. */
export function shownReplies(client: QueryClient): Reply<unknown>[] {
  return client
    .getQueryCache()
    .findAll({ type: "active" })
    .flatMap(repliesOf)
    .toSorted((a, b) => a.fetchedAt - b.fetchedAt);
}

/** Whether the reply is the object's own, or its list. Hosts are listed below a cluster, and changed outside of it. */
export function mayShow({ path = "" }: Reply<unknown>, object: string): boolean {
  return [path, path.replace(CLUSTER, "")].some(
    (one) => one === object || one === object.slice(0, object.lastIndexOf("/")),
  );
}

export function idOf(object: string): string {
  return decodeURIComponent(object.slice(object.lastIndexOf("/") + 1));
}

/** The object's members in these replies; where they disagree, those of the first. */
export function rowOf(replies: readonly Reply<unknown>[], object: string): Members | undefined {
  const id = idOf(object);
  const rows = replies
    .filter((reply) => mayShow(reply, object))
    .flatMap(({ data }) => {
      const list = (Array.isArray(data) ? data : (data as Members).results) as Members[] | undefined;
      return list ? list.filter((row) => String(row.id ?? row.name ?? row.fqdn) === id) : [data as Members];
    })
    // Options are also listed with their defaults and a daemon's effective values, which are no stored objects.
    .filter((row) => !object.includes("/config_option/") || row.source === "database")
    // A row whose details have not been read yet shows only its name.
    .map((row) => (row.measured_at === null ? { id: row.id } : row));
  return rows.length > 0 ? (Object.assign({}, ...rows.toReversed()) as Members) : undefined;
}

/** Among `fields`, in which a dot leads to a nested member. What `before` lacks was not shown. */
export function differences(fields: readonly string[], before: Members, now: Members): Difference[] {
  return fields
    .map((field) => ({ field, before: member(before, field.split(".")), now: member(now, field.split(".")) }))
    .filter((one) => one.before !== undefined && canonical(one.before) !== canonical(one.now));
}

function member(value: unknown, names: string[]): unknown {
  if (names.length === 0 || value === null || value === undefined) return value;
  return Array.isArray(value)
    ? value.map((one) => member(one, names))
    : member((value as Members)[names[0]!], names.slice(1));
}

function canonical(value: unknown): string {
  return JSON.stringify(value ?? null, (_key, one: unknown) =>
    one && typeof one === "object" && !Array.isArray(one)
      ? Object.fromEntries(Object.entries(one).toSorted(([a], [b]) => (a < b ? -1 : 1)))
      : one,
  );
}
