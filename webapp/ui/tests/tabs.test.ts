import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { connectStream } from "@/stream/connect";
import type { StreamSignal } from "@/stream/messages";

/** Both ends of what joins a tab to the SharedWorker; messages arrive at once. */
class Port {
  onmessage: (event: { data: unknown }) => void = () => undefined;
  other!: Port;
  start() {}
  close() {}
  postMessage(data: unknown) {
    this.other.onmessage({ data });
  }
}

let stream: ReadableStreamDefaultController<Uint8Array>;
const scope = globalThis as unknown as { onconnect: (event: { ports: Port[] }) => void };
/** Sends a message from the server and waits until this tab has received it. */
const say = async (type: string, data: object, to: { told: string[] }, id = "") => {
  const place = id && `id: ${id}\n`;
  stream.enqueue(
    new TextEncoder().encode(`${place}event: ${type}\ndata: ${JSON.stringify({ id, type, fsid: null, data })}\n\n`),
  );
  await vi.waitFor(() => expect(to.told.at(-1)).toBe(type));
};

/** A browser tab and the messages that it received. */
function tab(after = "a-1") {
  const window = new EventTarget();
  vi.stubGlobal("window", window);
  const told: string[] = [];
  const handle = connectStream("/api/v2/stream", after, (signal: StreamSignal) =>
    told.push(signal.kind === "status" ? signal.status.state : signal.message.type),
  );
  const page = (type: string) => window.dispatchEvent(Object.assign(new Event(type), { persisted: true }));
  return { told, page, close: handle.close };
}

beforeEach(async () => {
  vi.stubGlobal("fetch", () =>
    Promise.resolve(new Response(new ReadableStream({ start: (controller) => void (stream = controller) }))),
  );
  await import("@/stream/worker");
  vi.stubGlobal(
    "SharedWorker",
    class {
      port = new Port();
      constructor() {
        const inside = new Port();
        [inside.other, this.port.other] = [this.port, inside];
        scope.onconnect({ ports: [inside] });
      }
    },
  );
});
afterEach(() => vi.unstubAllGlobals());

describe("a tab of a browser that has another", () => {
  it("learns that the service is away, if that was said before it came", async () => {
    const first = tab();
    await say("hello", {}, first, "a-1");
    await say("service", { up: false, error: "gone" }, first);
    const second = tab();
    expect(second.told).toEqual(["live", "service"]);
    await say("service", { up: true, error: null }, first);
    const third = tab();
    expect(third.told).toEqual(["live"]);
    for (const one of [first, second, third]) one.close();
  });

  it("gets what was said since its page was made, or reads all again", async () => {
    const first = tab();
    await say("hello", {}, first, "a-1");
    await say("event", {}, first, "a-2");
    const [second, third, fourth] = [tab("a-1"), tab("a-2"), tab("")];
    expect([second.told, third.told, fourth.told]).toEqual([["live", "event"], ["live"], ["live", "resync"]]);
    for (const one of [first, second, third, fourth]) one.close();
  });

  it("gets what it missed in the back-forward cache", async () => {
    const [first, one] = [tab(), tab()];
    await say("hello", {}, first, "a-1");
    await say("event", {}, one, "a-2");
    one.page("pagehide");
    await say("request", {}, first, "a-3");
    one.told.length = 0;
    one.page("pageshow");
    expect(one.told).toEqual(["live", "request"]);
    for (const each of [first, one]) each.close();
  });
});
