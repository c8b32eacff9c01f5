import { definePage } from "@/app/page";

export const page = definePage({
  name: "configuration",
  group: "operate",
  position: 20,
  icon: "configuration",
  scope: "cluster",
  reads: ["config"],
  goKey: "s",
  load: () => import("./ConfigurationPage"),
  catalogues: ["past"],
});
