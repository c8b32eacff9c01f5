import { PREFIX } from "@/base";
import { Store, useStore } from "@/store";
import { isRookExport } from "./rookExport";

export interface Call {
  method: string;
  /** Path with its query. */
  path: string;
  body?: unknown;
}

export interface Recording {
  on: boolean;
  /** Record read-only calls too. */
  reads: boolean;
  calls: readonly Call[];
}

/** Longer recordings drop their beginning. */
const KEEP = 500;
/** The UI's own session checks are not user actions. */
const SILENT = ["/api/v2/user/me", "/api/v2/auth/"];

const current = new Store<Recording>({ on: false, reads: false, calls: [] });

function set(change: Partial<Recording>): void {
  current.set({ ...current.get(), ...change });
}

/** Records the UI's API calls, so that they can be shown as a script. */
export const recorder = {
  on: () => current.get().on,
  start: () => set({ on: true }),
  stop: () => set({ on: false }),
  clear: () => set({ calls: [] }),
  setReads: (reads: boolean) => set({ reads }),

  /** Called for each API call; passwords never get here. */
  note: async (request: Request): Promise<void> => {
    const { method } = request;
    const url = new URL(request.url);
    const pathname = url.pathname.slice(PREFIX.length);
    if (isReadOnly(method, pathname) && !current.get().reads) return;
    if (SILENT.some((path) => pathname.startsWith(path))) return;
    const text = method === "GET" ? "" : await request.text();
    const body: unknown = text ? withoutSecrets(JSON.parse(text)) : undefined;
    set({ calls: [...current.get().calls, { method, path: pathname + url.search, body }].slice(-KEEP) });
  },
};

/** A preview and a search for orphans are read-only, although they are POSTs. */
function isReadOnly(method: string, path: string): boolean {
  return method === "GET" || /\/(preview|orphan_search)(\/|$)/.test(path);
}

/** A ceph.conf can hold keys and passwords, too. */
const SECRET = /password|secret|webhook_url|^(key|keyring|ceph_conf|headers|routing_key)$/;

/** A body as it may be shown and kept. */
export function withoutSecrets(body: unknown): unknown {
  if (typeof body !== "object" || body === null || Array.isArray(body)) return body;
  return Object.fromEntries(
    Object.entries(body).map(([key, value]) => [
      key,
      SECRET.test(key) || isRookExport(value) ? "…" : (value as unknown),
    ]),
  );
}

export function useRecording(): Recording {
  return useStore(current);
}
