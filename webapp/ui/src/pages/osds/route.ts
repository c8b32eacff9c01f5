import { definePage } from "@/app/page";

export const page = definePage({
  name: "osds",
  group: "maintain",
  position: 20,
  icon: "osds",
  scope: "cluster",
  reads: ["osd"],
  goKey: "o",
  load: () => import("./OsdsPage"),
  below: { $id: () => import("./OsdPage") },
  catalogues: ["maps", "graph", "events", "devices", "orchestrator", "past"],
});
