import type { QueryKey } from "@tanstack/react-query";
import { api } from "./client";
import type { paths } from "./schema";

export type Method = "post" | "patch" | "put" | "delete";

/**
 * A change that the UI can submit. The server reports the commands that it would run (`commands.ts`). `run`
 * returns the UserRequest's id, or null if the change was synchronous or a no-op.
 */
export interface Action {
  method: "POST" | "PATCH" | "PUT" | "DELETE";
  path: string;
  body?: unknown;
  /** Queries to refetch afterwards, where the stream does not report the change. */
  refresh?: QueryKey[];
  /** Of a POST on a list, which takes no ETag: the path of the object that it relies on. That is compared right before. */
  about?: string;
  /** Of several actions as one: each gets the ETag of its own object. */
  parts?: readonly Action[];
  /** Dialogs give it the ETag of what the operator saw (`seen.ts`); a wrapper has to pass that on. `body` replaces its own (`risks.ts`). */
  run: (ifMatch?: string, body?: unknown) => Promise<Outcome>;
}

export interface Outcome {
  /** Of the UserRequest to follow; null when there is none. */
  requestId: string | null;
  /** Nothing changed (304). */
  unchanged: boolean;
  /** The response body, for values that are returned only once (a token). */
  data: unknown;
}

type PathsWith<M extends Method> = { [P in keyof paths]: paths[P][M] extends object ? P : never }[keyof paths];

export type BodyOf<P extends keyof paths, M extends Method> = paths[P][M] extends {
  requestBody?: { content: { "application/json": infer B } };
}
  ? B
  : unknown;

interface Options<B> {
  /** Path parameters. */
  params?: Record<string, string | number>;
  body?: B;
  /** As in an action, with the same parameters as the path. */
  about?: keyof paths;
  refresh?: QueryKey[];
}

/** Builds an action from an API call; path and body are checked against the schema. */
export function action<M extends Method, P extends PathsWith<M>>(
  method: M,
  path: P,
  options: Options<BodyOf<P, M>> = {},
): Action {
  return actionAt(method, path, options);
}

/** The same for a path that is put together; the caller's signature checks the body. */
export function actionAt(
  method: Method,
  path: string,
  { params = {}, body, about, refresh }: Options<unknown>,
): Action {
  const fill = (template: string) =>
    template.replaceAll(/\{(\w+)\}/g, (_, name: string) => encodeURIComponent(String(params[name])));
  return {
    method: method.toUpperCase() as Action["method"],
    path: fill(path),
    about: about && fill(about),
    body,
    refresh,
    run: (ifMatch, sent = body) => send(method, fill(path), sent, { ifMatch }),
  };
}

/** Sends a change; `key` is its idempotency key. */
export async function send(
  method: string,
  path: string,
  body: unknown,
  { key, ifMatch }: { key?: string; ifMatch?: string },
): Promise<Outcome> {
  // The path's type is a union here; the client needs a single member.
  const call = api.request as (
    method: string,
    path: string,
    init: object,
  ) => Promise<{ data?: unknown; response: Response }>;
  const { data, response } = await call(method, path, {
    body,
    headers: { "Idempotency-Key": key, "If-Match": ifMatch },
  });
  const answer = data as { request_id?: string } | undefined;
  return { requestId: answer?.request_id ?? null, unchanged: response.status === 304, data };
}

/** What is needed to show a call as a command. */
export interface Typed {
  method: string;
  path: string;
  body?: unknown;
}

/** The call as a curl command, with a token instead of the browser's session. */
export function asCurl(one: Typed, origin: string): string {
  const verb = one.method;
  const parts = [
    `curl ${verb === "GET" ? "" : `-X ${verb} `}${quote(origin + one.path)}`,
    '-H "Authorization: Token $TOKEN"',
  ];
  if (one.body !== undefined) {
    parts.push("-H 'Content-Type: application/json'", `-d ${quote(JSON.stringify(one.body))}`);
  }
  return parts.join(" \\\n  ");
}

/** The same in Python, with calamari-client. Its token comes from `calamari login` or CALAMARI_TOKEN. */
export function asPython(calls: readonly Typed[], origin: string): string {
  const lines = ["from calamari_client import Client", "", `api = Client(${JSON.stringify(origin)})`];
  for (const { method, path, body } of calls) {
    const where = JSON.stringify(path.replace(/^\/api\/v2\//, ""));
    const given = body === undefined ? where : `\n    ${where},\n    ${pythonLiteral(body)},\n`;
    const call = `api.${method.toLowerCase()}(${given})`;
    lines.push(method === "GET" ? `print(${call})` : call);
  }
  return lines.join("\n");
}

function pythonLiteral(value: unknown): string {
  if (value === null) return "None";
  if (value === true) return "True";
  if (value === false) return "False";
  if (Array.isArray(value)) return `[${value.map(pythonLiteral).join(", ")}]`;
  if (typeof value === "object") {
    const items = Object.entries(value).map(([key, one]) => `${JSON.stringify(key)}: ${pythonLiteral(one)}`);
    return `{${items.join(", ")}}`;
  }
  return JSON.stringify(value);
}

export function quote(text: string): string {
  return /^[\w.:@%+/=-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;
}

/** A word of a shell command. */
export const word = quote;
