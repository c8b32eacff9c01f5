import { definePage } from "@/app/page";

export const page = definePage({
  name: "report",
  group: "fleet",
  position: 40,
  icon: "events",
  scope: "server",
  reads: ["health"],
  load: () => import("./ReportPage"),
});
