import { definePage } from "@/app/page";

export const page = definePage({
  name: "crush",
  group: "configure",
  position: 20,
  icon: "crush",
  scope: "cluster",
  reads: ["crush"],
  goKey: "c",
  load: () => import("./CrushPage"),
  catalogues: ["maps", "past"],
});
