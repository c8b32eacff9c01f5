import { definePage } from "@/app/page";

export const page = definePage({
  name: "cephx",
  group: "configure",
  position: 30,
  icon: "cephx",
  scope: "cluster",
  reads: ["cephx"],
  goKey: "k",
  load: () => import("./CephxPage"),
});
