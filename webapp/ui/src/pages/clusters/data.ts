import { keys } from "@/api/keys";
import { read } from "@/api/read";

/** Usage changes without a message of the stream; ms. */
const every = 30_000;

const options = (name: string, label: string) => ({
  query: { label: label || undefined },
  key: [...keys.fleet(), name, label],
  every,
});

export const fleet = {
  clusters: (label: string) => read("/api/v2/fleet", options("clusters", label)),
  alerts: (label: string) => read("/api/v2/alert", options("alerts", label)),
  incidents: (label: string) => read("/api/v2/fleet_incident", options("incidents", label)),
  findings: (label: string) => read("/api/v2/fleet_finding", options("findings", label)),
};
