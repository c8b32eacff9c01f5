import { Store, useStore } from "@/store";

/**
 * How the browser is joined to the server.
 * `polling`: the stream failed several times in a row, pages reload every few seconds instead.
 */
export type LinkState = "connecting" | "live" | "down" | "polling" | "signed-out";

export interface LinkStatus {
  state: LinkState;
  /** Epoch milliseconds at which this state began. */
  since: number;
  /** Why the link is not live, for the operator; null when it is. */
  error: string | null;
}

/** What we know about the contact of the server with one cluster. */
export interface Contact {
  /** Epoch milliseconds (browser's clock) at which a monitor last confirmed what we show. */
  confirmedAt: number;
  stale: boolean;
  error: string | null;
}

export interface LiveState {
  link: LinkStatus;
  contacts: Readonly<Record<string, Contact>>;
  /** Why the web server cannot reach the Calamari service; null when it can. */
  outage: { since: number; error: string } | null;
}

/** The state behind the "live / stale / disconnected" chip, outside React so that the API client can feed it. */
export class LiveStore extends Store<LiveState> {
  constructor() {
    super({ link: { state: "connecting", since: Date.now(), error: null }, contacts: {}, outage: null });
  }

  setLink(link: LinkStatus): void {
    this.set({ ...this.get(), link });
  }

  setOutage(error: string | null): void {
    this.set({ ...this.get(), outage: error === null ? null : { since: Date.now(), error } });
  }

  /** `age` is in seconds, as the server sends it; `error` undefined leaves the known one. */
  setContact(fsid: string, age: number, stale: boolean, error?: string | null): void {
    const known = this.get().contacts[fsid];
    const contact: Contact = {
      confirmedAt: Date.now() - age * 1000,
      stale,
      error: error === undefined ? (stale ? (known?.error ?? null) : null) : error,
    };
    this.set({ ...this.get(), contacts: { ...this.get().contacts, [fsid]: contact } });
  }

  /**
   * The age from a response. That is the age of its maps, which may be older than the last contact (a cluster
   * that has just come back): while the stream is up, only the stream counts.
   */
  hearReply(fsid: string, age: number, stale: boolean): void {
    const { link, contacts } = this.get();
    if (link.state !== "live" || !contacts[fsid]) this.setContact(fsid, age, stale);
  }
}

export const live = new LiveStore();

export function useLive(): LiveState {
  return useStore(live);
}
