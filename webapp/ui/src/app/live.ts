import type { QueryClient } from "@tanstack/react-query";
import { keys as queryKeys } from "@/api/keys";
import { api } from "@/api/client";
import { PREFIX } from "@/base";
import { toasts } from "@/components/toasts";
import { StreamApplier } from "@/stream/apply";
import { connectStream } from "@/stream/connect";
import { patientReloader, reloaderAfterSummary } from "@/stream/reloading";
import { live } from "@/api/live";
import { POLL } from "./client";
import { goToLogin } from "./session";

/** Milliseconds for which changes are coalesced before cards update. */
const COALESCE = 50;
const COALESCE_FLEET = 400;
const FLEET = queryKeys.fleet();
/** The messages that can change what needs attention. */
const OF_THE_FLEET = new Set(["map", "event", "request", "cluster"]);

/** The stream's position when the server rendered this page (webapp/calamari_web/ui.py). */
function positionOfPage(): string {
  return document.querySelector<HTMLMetaElement>("meta[name=calamari-stream]")?.content ?? "";
}

/** Join the stream to the query cache. Without a stream everything shown is reloaded each POLL. */
export function startLive(client: QueryClient): void {
  const stale = reloaderAfterSummary(client, COALESCE);
  const fleet = patientReloader(client, COALESCE_FLEET);
  const summaries = patientReloader(client, COALESCE);
  const position = positionOfPage();
  const applier = new StreamApplier(client, live, stale, toasts.follow, goToLogin, position !== "");
  connectStream(`${PREFIX}/api/v2/stream`, position, (signal) => {
    if (signal.kind === "message" && OF_THE_FLEET.has(signal.message.type)) {
      fleet.add(FLEET);
      if (signal.message.fsid) summaries.add(queryKeys.summary(signal.message.fsid));
    }
    applier.signal(signal);
    if (signal.kind === "message" && signal.message.type === "resync") fetchOutcomes();
  });

  setInterval(() => {
    if (live.get().link.state !== "polling") return;
    void client.invalidateQueries();
    fetchOutcomes();
  }, POLL);
}

/** Fetch the outcome of our requests whose end the stream may have missed; a few at a time. */
function fetchOutcomes(): void {
  for (const id of toasts.waiting().slice(0, 10)) {
    api.GET("/api/v2/request/{id}", { params: { path: { id } } }).then(
      ({ data }) => data && toasts.follow(data),
      // Retried with the next poll; the requests page shows it in any case.
      () => undefined,
    );
  }
}
