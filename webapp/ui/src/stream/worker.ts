/**
 * SharedWorker that holds this browser's one stream for all of its tabs.
 *
 * HTTP/1.1 allows six connections to a host: six tabs with a stream each would block every other
 * request. The worker lives as long as any tab, so no tab has to be elected to lead.
 */

import type { StreamSignal } from "./messages";
import { RecentMessages } from "./missed";
import { StreamSource } from "./source";

export type FromTab = { kind: "open"; url: string; after: string } | { kind: "nudge" } | { kind: "close" };

// The DOM library of TypeScript has no type for the inside of a SharedWorker.
const scope = globalThis as unknown as { onconnect: (event: MessageEvent) => void };
const ports = new Set<MessagePort>();
let source: StreamSource | null = null;
let recent = new RecentMessages();

/** The service outage message: sent once, and replayed to tabs that join later. */
let outage: StreamSignal | null = null;

function broadcast(signal: StreamSignal): void {
  if (signal.kind === "message") {
    recent.add(signal.message);
    const { type, data } = signal.message;
    if (type === "service") outage = data.up ? null : signal;
    // If the outage continues, it is reported right after the greeting.
    else if (type === "hello") outage = null;
  }
  for (const port of ports) port.postMessage(signal);
}

function open(port: MessagePort, { url, after }: FromTab & { kind: "open" }): void {
  ports.add(port);
  const first = !source || source.status.state === "signed-out";
  if (first) {
    source?.stop();
    recent = new RecentMessages();
    source = new StreamSource({ url, after, onSignal: broadcast });
    source.start();
  }
  port.postMessage({ kind: "status", status: source!.status } satisfies StreamSignal);
  const resync = { id: "", type: "resync", fsid: null, data: {} } as const;
  for (const message of first ? [] : (recent.since(after) ?? [resync])) {
    port.postMessage({ kind: "message", message } satisfies StreamSignal);
  }
  if (outage) port.postMessage(outage);
}

function close(port: MessagePort): void {
  ports.delete(port);
  if (ports.size > 0) return;
  source?.stop();
  source = null;
  outage = null;
}

scope.onconnect = (event) => {
  const port = event.ports[0];
  if (!port) return;
  port.onmessage = ({ data }: MessageEvent<FromTab>) => {
    if (data.kind === "open") open(port, data);
    else if (data.kind === "close") close(port);
    else source?.nudge();
  };
};
