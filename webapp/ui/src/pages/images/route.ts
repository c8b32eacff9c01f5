import { definePage } from "@/app/page";

export const page = definePage({
  name: "images",
  group: "storage",
  position: 10,
  icon: "images",
  scope: "cluster",
  service: "rbd",
  reads: ["rbd"],
  goKey: "b",
  load: () => import("./ImagesPage"),
  below: { "$id/$": () => import("./ImagePage") },
  catalogues: ["graph", "requests"],
});
