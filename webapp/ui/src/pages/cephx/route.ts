import { definePage } from "@/app/page";

export const page = definePage({
  name: "cephx",
  group: "storage",
  position: 80,
  icon: "cephx",
  scope: "cluster",
  reads: ["cephx"],
  goKey: "k",
  load: () => import("./CephxPage"),
});
