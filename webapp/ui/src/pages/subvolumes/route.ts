import { definePage } from "@/app/page";

export const page = definePage({
  name: "subvolumes",
  group: "storage",
  position: 30,
  icon: "subvolumes",
  scope: "cluster",
  service: "cephfs",
  reads: ["cephfs"],
  goKey: "m",
  load: () => import("./SubvolumesPage"),
  below: { "$id/$": () => import("./SubvolumePage") },
  catalogues: ["cephx"],
});
