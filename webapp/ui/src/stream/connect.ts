import type { StreamSignal } from "./messages";
import { StreamSource } from "./source";
import type { FromTab } from "./worker";

export interface StreamHandle {
  close: () => void;
}

/**
 * Join this tab to the browser's stream: through the SharedWorker, or, in a browser that has
 * none (Android), with a connection of its own. `after` is the id of the last message that what the
 * page reads has seen; empty when that is not known.
 */
export function connectStream(url: string, after: string, onSignal: (signal: StreamSignal) => void): StreamHandle {
  if (typeof SharedWorker === "undefined") {
    const source = new StreamSource({ url, after, onSignal });
    source.start();
    const nudge = () => source.nudge();
    window.addEventListener("online", nudge);
    return {
      close: () => {
        window.removeEventListener("online", nudge);
        source.stop();
      },
    };
  }

  const worker = new SharedWorker(new URL("./worker.ts", import.meta.url), { type: "module", name: "calamari-stream" });
  const send = (message: FromTab) => worker.port.postMessage(message);
  let seen = after;
  const open = () => send({ kind: "open", url, after: seen });
  const close = () => send({ kind: "close" });
  const nudge = () => send({ kind: "nudge" });
  // It sent "close" on entering the back-forward cache; now it gets the changes that it missed.
  const restored = ({ persisted }: PageTransitionEvent) => {
    if (persisted) open();
  };

  worker.port.onmessage = ({ data }: MessageEvent<StreamSignal>) => {
    if (data.kind === "message") seen = data.message.id || seen;
    onSignal(data);
  };
  worker.port.start();
  open();
  window.addEventListener("pagehide", close);
  window.addEventListener("pageshow", restored);
  window.addEventListener("online", nudge);
  return {
    close: () => {
      window.removeEventListener("pagehide", close);
      window.removeEventListener("pageshow", restored);
      window.removeEventListener("online", nudge);
      close();
      worker.port.close();
    },
  };
}
