import { definePage } from "@/app/page";

export const page = definePage({
  name: "events",
  group: "watch",
  position: 40,
  icon: "events",
  scope: "cluster",
  reads: ["log"],
  goKey: "l",
  load: () => import("./EventsPage"),
  catalogues: ["graph"],
});
