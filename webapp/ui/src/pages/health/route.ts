import { definePage } from "@/app/page";

export const page = definePage({
  name: "health",
  group: "watch",
  position: 20,
  icon: "health",
  scope: "cluster",
  tabs: [
    { tab: "alerts", icon: "warning" },
    { tab: "incidents", icon: "critical" },
    { tab: "checkup", icon: "ok" },
  ],
  reads: ["health"],
  goKey: "e",
  load: () => import("./HealthPage"),
  below: { $id: () => import("./CheckPage"), "incident/$id": () => import("./IncidentPage") },
  catalogues: ["healthCodes", "healthAdvice", "incidents", "graph", "orchestrator"],
});
