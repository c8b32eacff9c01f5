import { definePage } from "@/app/page";

export const page = definePage({
  name: "movement",
  group: "operate",
  position: 5,
  icon: "movement",
  scope: "cluster",
  reads: ["osd"],
  goKey: "r",
  load: () => import("./MovementPage"),
});
