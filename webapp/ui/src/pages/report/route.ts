import { definePage } from "@/app/page";

export const page = definePage({
  name: "report",
  group: "server",
  position: 10,
  icon: "events",
  scope: "server",
  reads: ["health"],
  load: () => import("./ReportPage"),
});
