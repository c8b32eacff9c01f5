import { definePage } from "@/app/page";

export const page = definePage({
  name: "hosts",
  group: "maintain",
  position: 10,
  icon: "hosts",
  scope: "cluster",
  reads: ["host", "key", "orchestrator"],
  goKey: "h",
  load: () => import("./HostsPage"),
  below: { $id: () => import("./HostPage") },
  catalogues: ["doctor", "graph", "events", "devices", "orchestrator"],
});
