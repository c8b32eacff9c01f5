import { queries } from "@/api/queries";
import type { ServerRow } from "@/api/types";
import { definePage, objectsOf } from "@/app/page";

export const page = definePage({
  name: "hosts",
  group: "hardware",
  position: 10,
  icon: "hosts",
  scope: "cluster",
  reads: ["host", "key", "orchestrator"],
  goKey: "h",
  load: () => import("./HostsPage"),
  below: { $id: () => import("./HostPage") },
  catalogues: ["doctor", "graph", "events", "devices", "orchestrator"],
  objects: objectsOf(queries.servers, (servers: ServerRow[]) =>
    servers.map(({ fqdn, services }) => ({
      id: fqdn,
      label: fqdn,
      hint: services.map(({ type, id }) => `${type}.${id}`).join(" "),
    })),
  ),
});
