import type { LinkState, LinkStatus } from "@/api/live";
import type { StreamMessage, StreamSignal } from "./messages";
import { SseParser } from "./sse";

export interface SourceOptions {
  url: string;
  onSignal: (signal: StreamSignal) => void;
  /** Id of the last message that is known already. */
  after?: string | null;
  fetch?: typeof fetch;
  /** Milliseconds without a byte (keep-alive comments count) after which the link is dead. */
  silenceLimit?: number;
  /** Milliseconds between attempts; the last is repeated. */
  backoff?: number[];
  /** Consecutive failures after which pages fall back to polling. */
  pollAfter?: number;
}

/**
 * This browser's single connection to `/api/v2/stream`.
 *
 * It resumes with `Last-Event-ID`, detects a half-open connection by silence, and reconnects forever with
 * backoff. 401 and 403 end it: the session is over.
 */
export class StreamSource {
  status: LinkStatus = { state: "connecting", since: Date.now(), error: null };

  private lastId: string | null;
  private failures = 0;
  private controller: AbortController | null = null;
  private retry: ReturnType<typeof setTimeout> | undefined;
  private silence: ReturnType<typeof setTimeout> | undefined;
  private stopped = true;

  constructor(private readonly options: SourceOptions) {
    this.lastId = options.after || null;
  }

  start(): void {
    if (!this.stopped) return;
    this.stopped = false;
    void this.connect();
  }

  stop(): void {
    this.stopped = true;
    clearTimeout(this.retry);
    clearTimeout(this.silence);
    this.controller?.abort();
  }

  /** Try at once, for example because the machine woke up or went online. */
  nudge(): void {
    if (this.stopped || this.status.state === "live") return;
    clearTimeout(this.retry);
    this.controller?.abort();
    void this.connect();
  }

  private async connect(): Promise<void> {
    const controller = new AbortController();
    this.controller = controller;
    const current = () => this.controller === controller && !this.stopped;
    try {
      this.watchSilence(controller);
      const headers: Record<string, string> = { Accept: "text/event-stream" };
      if (this.lastId !== null) headers["Last-Event-ID"] = this.lastId;
      const response = await (this.options.fetch ?? fetch)(this.options.url, {
        headers,
        credentials: "same-origin",
        cache: "no-store",
        signal: controller.signal,
      });
      if (!current()) return;
      if (response.status === 401 || response.status === 403) {
        this.stopped = true;
        clearTimeout(this.silence);
        this.setState("signed-out", null);
        return;
      }
      if (!response.ok || !response.body) throw new Error(`HTTP ${response.status}`);
      const heard = await this.read(response.body, controller, current);
      if (!current()) return;
      // The server periodically ends each stream to reauthenticate: that is not an error.
      if (heard) void this.connect();
      else this.failed("closed");
    } catch (error) {
      if (!current()) return;
      const reason: unknown = controller.signal.aborted ? controller.signal.reason : error;
      this.failed(reason instanceof Error ? reason.message : String(reason));
    }
  }

  /** Read to the end; whether at least one message came. */
  private async read(
    body: ReadableStream<Uint8Array>,
    controller: AbortController,
    current: () => boolean,
  ): Promise<boolean> {
    let heard = false;
    const reader = body.getReader();
    const decoder = new TextDecoder();
    const parser = new SseParser();
    for (;;) {
      const { done, value } = await reader.read();
      if (!current() || done) return heard;
      this.watchSilence(controller);
      for (const event of parser.push(decoder.decode(value, { stream: true }))) {
        heard = true;
        this.failures = 0;
        this.setState("live", null);
        if (event.id !== null) this.lastId = event.id;
        const message = JSON.parse(event.data) as StreamMessage;
        this.options.onSignal({ kind: "message", message });
      }
    }
  }

  private watchSilence(controller: AbortController): void {
    clearTimeout(this.silence);
    const limit = this.options.silenceLimit ?? 35_000;
    this.silence = setTimeout(() => controller.abort(new Error("silent")), limit);
  }

  private failed(reason: string): void {
    clearTimeout(this.silence);
    this.failures += 1;
    const steps = this.options.backoff ?? [500, 1_000, 2_000, 5_000, 10_000];
    const pause = steps[Math.min(this.failures, steps.length) - 1] ?? 10_000;
    this.setState(this.failures >= (this.options.pollAfter ?? 3) ? "polling" : "down", reason);
    this.retry = setTimeout(() => void this.connect(), pause);
  }

  private setState(state: LinkState, error: string | null): void {
    if (this.status.state === state && this.status.error === error) return;
    const since = this.status.state === state ? this.status.since : Date.now();
    this.status = { state, since, error };
    this.options.onSignal({ kind: "status", status: this.status });
  }
}
