import { definePage } from "@/app/page";

export const page = definePage({
  name: "configuration",
  group: "configure",
  position: 10,
  icon: "configuration",
  scope: "cluster",
  reads: ["config"],
  goKey: "s",
  load: () => import("./ConfigurationPage"),
  catalogues: ["past"],
});
