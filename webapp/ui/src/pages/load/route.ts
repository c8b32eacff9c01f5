import { definePage } from "@/app/page";

export const page = definePage({
  name: "load",
  group: "storage",
  position: 70,
  icon: "load",
  scope: "cluster",
  goKey: "w",
  load: () => import("./LoadPage"),
});
