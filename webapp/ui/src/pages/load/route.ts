import { definePage } from "@/app/page";

export const page = definePage({
  name: "load",
  group: "watch",
  position: 35,
  icon: "load",
  scope: "cluster",
  reads: ["rbd", "cephfs", "s3", "pool"],
  goKey: "w",
  load: () => import("./LoadPage"),
});
