import { definePage } from "@/app/page";

export const page = definePage({
  name: "cephx",
  group: "data",
  position: 40,
  icon: "cephx",
  scope: "cluster",
  goKey: "k",
  load: () => import("./CephxPage"),
});
