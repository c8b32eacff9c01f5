import { definePage } from "@/app/page";

export const page = definePage({
  name: "movement",
  group: "maintain",
  position: 40,
  icon: "movement",
  scope: "cluster",
  reads: ["osd"],
  goKey: "r",
  load: () => import("./MovementPage"),
});
