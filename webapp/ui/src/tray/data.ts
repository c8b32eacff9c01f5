import { keys } from "@/api/keys";
import { read } from "@/api/read";
import type { RequestRow } from "@/api/types";

/** How far back failures count as unseen in a browser that has seen none; ms. */
const UNSEEN_WINDOW = 24 * 3_600_000;
const STORED = "calamari-failures-seen";

/**
 * What the tray must know at any time. By phase, backwards: first what has not ended, then what
 * failed. The stream keeps it (`stream/apply.ts`).
 */
export const openRequests = (fsid: string) =>
  read("/api/v2/cluster/{fsid}/request", {
    params: { fsid },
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

/** When the last failure ended that somebody looked at here. */
export function failuresSeen(fsid: string): string {
  return stored()[fsid] ?? new Date(Date.now() - UNSEEN_WINDOW).toISOString();
}

export function rememberSeen(fsid: string, time: string): void {
  localStorage.setItem(STORED, JSON.stringify({ ...stored(), [fsid]: time }));
}

/** Unfinished requests, and failures that ended after `seen`; each with the newest first. */
export function sorted(rows: readonly RequestRow[], seen: string): { running: RequestRow[]; failed: RequestRow[] } {
  const newest = rows.toSorted((a, b) => Date.parse(b.requested_at ?? "") - Date.parse(a.requested_at ?? ""));
  return {
    running: newest.filter(({ state }) => state !== "complete"),
    failed: newest.filter(({ phase, completed_at: ended }) => phase === "failed" && ended && Date.parse(ended) > Date.parse(seen)),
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
