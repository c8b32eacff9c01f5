import { definePage } from "@/app/page";

export const page = definePage({
  name: "pgs",
  group: "maintain",
  position: 30,
  icon: "pgs",
  scope: "cluster",
  reads: ["pg"],
  goKey: "i",
  load: () => import("./PgsPage"),
  below: { $id: () => import("./PgPage") },
  catalogues: ["maps"],
});
