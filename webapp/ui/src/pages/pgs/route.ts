import { definePage } from "@/app/page";

export const page = definePage({
  name: "pgs",
  group: "hardware",
  position: 25,
  icon: "pgs",
  scope: "cluster",
  reads: ["pg"],
  goKey: "i",
  load: () => import("./PgsPage"),
  below: { $id: () => import("./PgPage") },
  catalogues: ["maps"],
});
