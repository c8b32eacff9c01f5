import createClient, { type Middleware } from "openapi-fetch";
import { PREFIX } from "@/base";
import { live } from "./live";
import { prefetchedAt, takePrefetched } from "./ahead";
import { XSRF_HEADER, xsrfToken } from "./cookies";
import { ApiProblem } from "./problem";
import { recorder } from "./recorder";
import type { paths } from "./schema";

/** A response body with the metadata from its headers. */
export interface Reply<T> {
  data: T;
  /** What was read, from `/api/v2/` on and without the query. */
  path?: string;
  /** When the API call was sent, in epoch milliseconds. */
  fetchedAt: number;
  /** Epoch milliseconds at which a monitor last confirmed what is shown; null if not cluster state. */
  confirmedAt: number | null;
  stale: boolean;
  /** The server's cached rows predate a change that the stream has announced already. */
  behind?: boolean;
  /** Of a list whose details follow its names: how many rows have them, before any filter. */
  details?: { known: number; total: number };
  /** Verbs which the signed-in user may use here. */
  allow: ReadonlySet<string>;
}

const SAFE = new Set(["GET", "HEAD", "OPTIONS"]);

/** Stale while no manager answers, or one pool does not, which says nothing about the contact with the cluster. */
const OWN_AGE = /\/(pg|pg_states|osd_pg_state|rbd_\w+)(\/|$)/;

let signedOut: () => void = () => undefined;

/** Called when the server reports that the session has ended. */
export function onSignedOut(handler: () => void): void {
  signedOut = handler;
}

/** A request's own signal only follows the one that its caller gave. */
class CallersRequest extends Request {
  readonly callersSignal: AbortSignal | undefined;

  constructor(input: RequestInfo | URL, init?: RequestInit) {
    super(input, init);
    this.callersSignal = init?.signal ?? undefined;
  }
}

const readStale = new WeakSet<AbortSignal>();

/** Whether any call that was made with this signal got a stale reply. */
export function hasReadStale(signal: AbortSignal): boolean {
  return readStale.has(signal);
}

const session: Middleware = {
  onRequest({ request }) {
    if (!SAFE.has(request.method)) request.headers.set(XSRF_HEADER, xsrfToken());
    if (recorder.on()) void recorder.note(request.clone());
    return request;
  },
  async onResponse({ request, response, params, schemaPath }) {
    const age = response.headers.get("X-Calamari-Age");
    const fsid = (params.path as { fsid?: string } | undefined)?.fsid;
    const isStale = response.headers.get("X-Calamari-Stale") === "true";
    // One map or pool is enough to make a reply stale. The list of clusters says whether the contact is lost.
    if (fsid && age !== null && !isStale && !OWN_AGE.test(schemaPath)) live.hearReply(fsid, Number(age), false);
    const { callersSignal } = request as CallersRequest;
    if (callersSignal && isStale) readStale.add(callersSignal);
    if (response.ok || response.status === 304) return undefined;
    const problem = await ApiProblem.from(response);
    if (response.status === 401 || problem.code === "not_authenticated") signedOut();
    throw problem;
  },
  onError({ error }) {
    if (error instanceof ApiProblem || (error as Error).name === "AbortError") return undefined;
    return new ApiProblem(0, "unreachable", (error as Error).message);
  },
};

export const api = createClient<paths>({
  baseUrl: PREFIX,
  credentials: "same-origin",
  Request: CallersRequest,
  fetch: (request) => takePrefetched(request) ?? fetch(request),
});
api.use(session);

/**
 * Wrap the result of a GET in a Reply. Bodies are always there: a failed call has thrown.
 */
export async function reply<T>(call: Promise<{ data?: T; response: Response }>): Promise<Reply<T>> {
  const now = Date.now();
  const { data, response } = await call;
  const age = response.headers.get("X-Calamari-Age");
  const allow = (response.headers.get("Allow") ?? "").split(",").map((verb) => verb.trim());
  const details = /^(\d+)\/(\d+)$/.exec(response.headers.get("X-Calamari-Details") ?? "");
  return {
    data: data as T,
    path: /\/api\/v2\/[^?]*/.exec(response.url)?.[0],
    fetchedAt: prefetchedAt(response) ?? now,
    confirmedAt: age === null ? null : Date.now() - Number(age) * 1000,
    stale: response.headers.get("X-Calamari-Stale") === "true",
    behind: response.headers.get("X-Calamari-Behind") === "true",
    ...(details && { details: { known: Number(details[1]), total: Number(details[2]) } }),
    allow: new Set(allow.filter(Boolean)),
  };
}

/** The same for an unpaginated list: the schema's type also includes the paginated form. */
export function wholeList<T>(
  call: Promise<{ data?: T[] | { results: T[] }; response: Response }>,
): Promise<Reply<T[]>> {
  return reply(call as Promise<{ data?: T[]; response: Response }>);
}
