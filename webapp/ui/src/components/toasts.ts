import type { RequestRow } from "@/api/types";
import { Store, useStore } from "@/store";

interface ToastContent {
  tone: "busy" | "ok" | "bad" | "plain";
  text: string;
  detail?: string;
}

export interface Toast extends ToastContent {
  key: number;
  /** The UserRequest whose outcome it shows, and its cluster, for the link. */
  request?: Pick<RequestRow, "id" | "fsid">;
  undo?: { label: string; run: () => void };
}

/** UserRequests submitted together; tracked to their end even if the toast is closed. */
export interface RequestBatch {
  /** Translated: the server's headlines are English. */
  headline: string;
  requestIds: readonly string[];
  /** Runs when all have succeeded, before the toast says so. */
  settle?: () => Promise<unknown>;
  /** Runs for each request when it has ended. */
  onEnded?: (row: RequestRow) => void;
}

interface Followed {
  batch: RequestBatch;
  toast: Toast;
  waiting: number;
  failed: number;
}

/** Describes how a request ended: the last of its batch, or its `failed`th failure. */
export type Describe = (row: RequestRow, batch: RequestBatch, failed: number) => ToastContent;

const LINGER = { busy: 60_000, ok: 8_000, plain: 5_000, bad: 30_000 } as const;
/** What can be taken back stays longer: it can from the moment it is done. */
const LINGER_UNDO = 20_000;
/** Maximum shown at once; errors are never evicted. */
const SHOWN = 4;
/** How many outcomes to keep that arrived before their id: the stream can beat the response. */
const RECENT = 500;

/** Short messages about submitted changes; the requests page has the history. */
export class ToastStore extends Store<readonly Toast[]> {
  private readonly timers = new Map<number, ReturnType<typeof setTimeout>>();
  private readonly followed = new Map<string, Followed>();
  private readonly recent = new Map<string, RequestRow>();
  private counter = 0;
  private describe: Describe | null = null;

  constructor() {
    super([]);
  }

  setDescribe(describe: Describe): void {
    this.describe = describe;
  }

  show(content: Omit<Toast, "key">, batch?: RequestBatch): void {
    this.counter += 1;
    const toast = { ...content, key: this.counter };
    this.put(toast);
    if (!batch) return;
    const one: Followed = { batch, toast, waiting: batch.requestIds.length, failed: 0 };
    for (const id of batch.requestIds) this.followed.set(id, one);
    for (const id of batch.requestIds) {
      const ended = this.recent.get(id);
      if (ended) this.follow(ended);
    }
  }

  /** Requests of ours whose end has not come, the oldest first. */
  waiting(): string[] {
    return [...this.followed.keys()];
  }

  dismiss = (key: number): void => {
    clearTimeout(this.timers.get(key));
    this.timers.delete(key);
    this.set(this.get().filter((toast) => toast.key !== key));
  };

  /** Shows the outcome if this is one of our requests and it has ended. */
  follow = (row: RequestRow): void => {
    if (row.state !== "complete") return;
    this.recent.set(row.id, row);
    if (this.recent.size > RECENT) this.recent.delete(this.recent.keys().next().value!);
    const one = this.followed.get(row.id);
    if (!one || !this.describe) return;
    this.followed.delete(row.id);
    one.batch.onEnded?.(row);
    one.waiting -= 1;
    if (row.error) one.failed += 1;
    // A failure is shown immediately; success only when the whole batch has succeeded.
    else if (one.waiting > 0 || one.failed > 0) return;
    const ended = { ...one.toast, request: row, ...this.describe(row, one.batch, one.failed) };
    if (one.batch.settle && !row.error) void one.batch.settle().finally(() => this.put(ended));
    else this.put(ended);
  };

  /** Shows it in place of the one with its key, or below the others. */
  private put(toast: Toast): void {
    const shown = this.get();
    const known = shown.some(({ key }) => key === toast.key);
    const list = known ? shown.map((each) => (each.key === toast.key ? toast : each)) : [...shown, toast];
    let over = list.length - SHOWN;
    this.set(list.filter((each) => each.tone === "bad" || each === toast || over-- <= 0));
    clearTimeout(this.timers.get(toast.key));
    const linger = toast.undo && toast.tone === "ok" ? LINGER_UNDO : LINGER[toast.tone];
    this.timers.set(
      toast.key,
      setTimeout(() => this.dismiss(toast.key), linger),
    );
  }
}

export const toasts = new ToastStore();

export function useToasts(): readonly Toast[] {
  return useStore(toasts);
}
