/**
 * Responses prefetched before the code that needs them has loaded (app/ahead.ts). Each is used once, and none
 * after the stream's greeting: it may miss earlier changes.
 */

import { PREFIX } from "@/base";

const asked = new Map<string, Promise<Response>>();
const moments = new WeakMap<Response, number>();

/** Prefetch an API path; it must match the later call exactly, including the query. */
export function prefetch(path: string): void {
  const now = Date.now();
  const reply = fetch(PREFIX + path, { credentials: "same-origin" }).then((response) => {
    moments.set(response, now);
    return response;
  });
  // The consumer handles failures.
  reply.catch(() => undefined);
  asked.set(new URL(PREFIX + path, window.location.href).href, reply);
}

export function takePrefetched(request: Request): Promise<Response> | undefined {
  if (request.method !== "GET") return undefined;
  const reply = asked.get(request.url);
  asked.delete(request.url);
  return reply;
}

/** When this was prefetched, in epoch milliseconds. */
export function prefetchedAt(response: Response): number | undefined {
  return moments.get(response);
}

export function clearPrefetched(): void {
  asked.clear();
}
