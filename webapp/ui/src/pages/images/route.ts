import { definePage } from "@/app/page";

export const page = definePage({
  name: "images",
  group: "data",
  position: 30,
  icon: "images",
  scope: "cluster",
  goKey: "b",
  load: () => import("./ImagesPage"),
  below: { "$id/$": () => import("./ImagePage") },
  catalogues: ["graph", "requests"],
  search: () => import("./search"),
});
