import { type Data, read } from "@/api/read";
import { keys } from "@/api/keys";

export type Report = Data<"/api/v2/key/{id}/doctor">;
export type Link = Report["links"][number];

/**
 * The doctor's report for a minion id. Fetched only on demand: an unresponsive host costs the server eight
 * seconds.
 */
export function keyDoctor(id: string) {
  return read("/api/v2/key/{id}/doctor", { params: { id }, key: ["doctor", "key", id] });
}

/** The same for a server, which may have no agent. */
export function serverDoctor(fqdn: string) {
  return read("/api/v2/server/{id}/doctor", { params: { id: fqdn }, key: ["doctor", "server", fqdn] });
}

/** The same, refetched whenever minion keys or agents change, for a host that is being added. */
export function waitingDoctor(id: string) {
  return read("/api/v2/key/{id}/doctor", { params: { id }, key: [...keys.agents(), "doctor", id] });
}
