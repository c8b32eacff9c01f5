import { useQuery } from "@tanstack/react-query";
import { keys } from "@/api/keys";
import { queries } from "@/api/queries";
import { readResource } from "@/api/read";
import type { RequestRow } from "@/api/types";
import { useCustomGrants } from "@/components/useCan";
import { Store, useStore } from "@/store";

/** How far back failures count as unseen in a browser that has seen none; ms. */
const UNSEEN_WINDOW = 24 * 3_600_000;
const LOADED = Date.now();
const STORED = "calamari-failures-seen";

/**
 * What the tray must know at any time. By phase, backwards: first what has not ended, then what
 * failed. The stream keeps it (`stream/apply.ts`).
 */
export const openRequests = (fsid: string) =>
  readResource(fsid, "request", {
    query: { phase__in: "new,submitted,verifying,unknown,failed", sort: "-phase", page_size: 100 },
    key: keys.tray(fsid),
  });

function stored(): Record<string, string> {
  try {
    return JSON.parse(localStorage.getItem(STORED) ?? "{}") as Record<string, string>;
  } catch {
    return {};
  }
}

/** Lets the tray and the overview follow `rememberSeen`. */
const lastSeen = new Store({});

/** When the last failure ended that somebody looked at here. */
export function failuresSeen(fsid: string): string {
  return stored()[fsid] ?? new Date(LOADED - UNSEEN_WINDOW).toISOString();
}

export function rememberSeen(fsid: string, time: string): void {
  localStorage.setItem(STORED, JSON.stringify({ ...stored(), [fsid]: time }));
  lastSeen.set(stored());
}

/** Unfinished requests, and failures that ended after `seen`; each with the newest first. */
export function sorted(rows: readonly RequestRow[], seen: string): { running: RequestRow[]; failed: RequestRow[] } {
  const newest = rows.toSorted((a, b) => Date.parse(b.requested_at ?? "") - Date.parse(a.requested_at ?? ""));
  return {
    running: newest.filter(({ state }) => state !== "complete"),
    failed: newest.filter(
      ({ phase, completed_at: ended }) => phase === "failed" && ended && Date.parse(ended) > Date.parse(seen),
    ),
  };
}

export interface ClusterProgress {
  id: string;
  text: string;
  /** 0 to 1. */
  progress: number;
}

/** The manager's progress events. After the first line they contain a text progress bar. */
export function clusterProgress(events: Record<string, { message: string; progress: number }>): ClusterProgress[] {
  return Object.entries(events).map(([id, { message, progress }]) => ({
    id,
    text: message.split("\n", 1)[0]!.trim(),
    progress,
  }));
}

/** The running requests, and the failures that nobody has looked at in this browser. */
export function useUnseenFailures(fsid: string) {
  useStore(lastSeen);
  const seen = failuresSeen(fsid);
  const rows = useQuery(openRequests(fsid)).data?.data.results;
  const { running, failed: everyFailure } = sorted(rows ?? [], seen);
  // A custom role has a narrower job, so it is alerted only to its own failures.
  const name = useQuery(queries.me()).data?.data.username;
  const failed = useCustomGrants() ? everyFailure.filter(({ user }) => user === name) : everyFailure;
  return { rows, running, failed, everyFailure, seen };
}
