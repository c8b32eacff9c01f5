import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { StreamSignal } from "@/stream/messages";
import { StreamSource } from "@/stream/source";

/** A server whose streams the test writes by hand. */
class Server {
  asked: Headers[] = [];
  private streams: ReadableStreamDefaultController<Uint8Array>[] = [];
  answer: () => Response | Promise<Response> = () => this.stream();

  fetch = ((_url: string, init: RequestInit) => {
    this.asked.push(new Headers(init.headers));
    return new Promise<Response>((resolve, reject) => {
      init.signal?.addEventListener("abort", () => {
        reject(init.signal?.reason as Error);
        this.streams.at(-1)?.error(init.signal?.reason);
      });
      Promise.resolve()
        .then(() => this.answer())
        .then(resolve, reject);
    });
  }) as typeof fetch;

  stream(): Response {
    return new Response(new ReadableStream({ start: (c) => void this.streams.push(c) }));
  }

  say(text: string): void {
    this.streams.at(-1)!.enqueue(new TextEncoder().encode(text));
  }

  end(): void {
    this.streams.at(-1)!.close();
  }
}

const event = (id: string) => `id: ${id}\nevent: resync\ndata: {"id":"${id}","type":"resync"}\n\n`;

let server: Server;
let signals: StreamSignal[];
let source: StreamSource;
const settle = () => vi.advanceTimersByTimeAsync(1);
const states = () => signals.flatMap((s) => (s.kind === "status" ? [s.status.state] : []));

beforeEach(() => {
  vi.useFakeTimers();
  server = new Server();
  signals = [];
  source = new StreamSource({
    url: "/stream",
    fetch: server.fetch,
    onSignal: (signal) => signals.push(signal),
    backoff: [100, 200],
    silenceLimit: 5_000,
  });
});

afterEach(() => {
  source.stop();
  vi.useRealTimers();
});

describe("the stream of a browser", () => {
  it("is live with the first message", async () => {
    source.start();
    await settle();
    expect(states()).toEqual([]);
    server.say(event("a-1"));
    await settle();
    expect(states()).toEqual(["live"]);
    expect(signals.at(-1)).toMatchObject({ kind: "message", message: { id: "a-1" } });
  });

  it("goes on after the last message when the server ends it, without alarming anybody", async () => {
    source.start();
    await settle();
    server.say(event("a-7"));
    await settle();
    server.end();
    await settle();
    expect(server.asked).toHaveLength(2);
    expect(server.asked[1]!.get("Last-Event-ID")).toBe("a-7");
    expect(states()).toEqual(["live"]);
  });

  it("begins after the message that the page has seen", async () => {
    source = new StreamSource({ url: "/stream", after: "a-3", fetch: server.fetch, onSignal: () => undefined });
    source.start();
    await settle();
    expect(server.asked[0]!.get("Last-Event-ID")).toBe("a-3");
  });

  it("falls back to polling after three failures, and is live again when the server is", async () => {
    server.answer = () => Promise.reject(new TypeError("refused"));
    source.start();
    await settle();
    expect(states()).toEqual(["down"]);
    await vi.advanceTimersByTimeAsync(100 + 200);
    expect(states()).toEqual(["down", "polling"]);
    server.answer = () => server.stream();
    await vi.advanceTimersByTimeAsync(200);
    server.say(event("b-1"));
    await settle();
    expect(states()).toEqual(["down", "polling", "live"]);
  });

  it("takes silence for a broken connection", async () => {
    source.start();
    await settle();
    server.say(event("a-1"));
    await settle();
    server.say(": keep-alive\n\n");
    await vi.advanceTimersByTimeAsync(4_900);
    expect(states()).toEqual(["live"]);
    server.answer = () => Promise.reject(new TypeError("refused"));
    await vi.advanceTimersByTimeAsync(200);
    expect(states().at(-1)).toBe("down");
  });

  it("ends for good when the session is over", async () => {
    server.answer = () => new Response("{}", { status: 403 });
    source.start();
    await vi.advanceTimersByTimeAsync(60_000);
    expect(states()).toEqual(["signed-out"]);
    expect(server.asked).toHaveLength(1);
  });

  it("tries at once when it is nudged", async () => {
    server.answer = () => Promise.reject(new TypeError("refused"));
    source.start();
    await settle();
    source.nudge();
    await settle();
    expect(server.asked).toHaveLength(2);
  });
});
