import { useNavigate, useSearch } from "@tanstack/react-router";
import { useCallback, useMemo } from "react";

/** How one search parameter is read and written; what equals the default is not in the address. */
export interface Codec<T> {
  read(text: string | undefined): T;
  write(value: T): string | undefined;
}

export function text(fallback = ""): Codec<string> {
  return { read: (value) => value ?? fallback, write: (value) => (value === fallback ? undefined : value) };
}

export function choice<const C extends readonly string[]>(values: C, fallback: C[number]): Codec<C[number]> {
  return {
    read: (value) => (value !== undefined && values.includes(value) ? value : fallback),
    write: (value) => (value === fallback ? undefined : value),
  };
}

export function flag(): Codec<boolean> {
  return { read: (value) => value === "1", write: (value) => (value ? "1" : undefined) };
}

export function number(fallback: number): Codec<number> {
  return {
    read: (value) => {
      const parsed = Number(value);
      return value === undefined || value === "" || !Number.isFinite(parsed) ? fallback : parsed;
    },
    write: (value) => (value === fallback ? undefined : String(value)),
  };
}

/** Maximum number of values in a URL; servers and mail programs truncate long ones. */
const MOST = 200;
/** Longer lists, by the mark that stands for them in the address. */
const held = new Map<string, string[]>();
/** The last ones are enough: older ones are steps on the way. */
const HELD = 20;

function hold(value: string[]): string {
  const mark = `~${Date.now().toString(36)}`;
  held.set(mark, value);
  if (held.size > HELD) held.delete(held.keys().next().value!);
  return mark;
}

/**
 * A comma-separated list; commas in a value are escaped. Lists too long for a URL are kept only in memory: they do not survive a reload or a
 * shared link.
 */
export function list(): Codec<string[]> {
  return {
    read: (value) =>
      value?.startsWith("~")
        ? (held.get(value) ?? [])
        : value
          ? value.split(",").map((one) => one.replaceAll("%2C", ",").replaceAll("%25", "%"))
          : [],
    write: (value) =>
      value.length > MOST
        ? hold(value)
        : value.length
          ? value.map((one) => one.replaceAll("%", "%25").replaceAll(",", "%2C")).join(",")
          : undefined,
  };
}

/** A column to sort by, `-` before it turns it round; one that the list does not know is none. */
export function order(columns: readonly string[]): Codec<string> {
  return {
    read: (value) => (value !== undefined && columns.includes(value.replace(/^-/, "")) ? value : ""),
    write: (value) => value || undefined,
  };
}

type Schema = Record<string, Codec<unknown>>;
type State<S> = { [K in keyof S]: S[K] extends Codec<infer T> ? T : never };
type Change<S> = (change: Partial<State<S>>, options?: { push?: boolean }) => void;

/**
 * A page's state in its address, so that a link can be mailed. The schema is declared once,
 * outside the component: `const SEARCH = { find: text(), show: choice(["all", "down"], "all") }`.
 * `push` makes a step in the browser's history (tabs); by default the address is replaced (typing).
 */
export function useUrlState<S extends Schema>(schema: S): [State<S>, Change<S>] {
  const search = useSearch({ strict: false }) as Record<string, string | undefined>;
  const navigate = useNavigate();
  const state = useMemo(
    () =>
      Object.fromEntries(
        Object.entries(schema).map(([key, codec]) => [key, codec.read(search[key])]),
      ) as unknown as State<S>,
    [schema, search],
  );
  const change = useCallback<Change<S>>(
    (values, options) => {
      const written = Object.fromEntries(
        Object.entries(values).map(([key, value]) => [key, schema[key]?.write(value)]),
      );
      void navigate({
        to: ".",
        search: (known: Record<string, string>) => ({ ...known, ...written }),
        replace: !options?.push,
        resetScroll: false,
      });
    },
    [schema, navigate],
  );
  return [state, change];
}
