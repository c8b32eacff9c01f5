import { definePage } from "@/app/page";

export const page = definePage({
  name: "requests",
  group: "maintain",
  position: 50,
  icon: "requests",
  scope: "cluster",
  reads: ["task"],
  // Saved links use this path, and `?task=<id>`.
  path: "tasks",
  goKey: "t",
  load: () => import("./RequestsPage"),
});
