import { definePage } from "@/app/page";

export const page = definePage({
  name: "graphs",
  group: "watch",
  position: 30,
  icon: "graphs",
  scope: "cluster",
  reads: ["metrics"],
  goKey: "g",
  load: () => import("./GraphsPage"),
  catalogues: ["graph"],
});
