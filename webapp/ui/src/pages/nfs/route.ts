import { definePage } from "@/app/page";

export const page = definePage({
  name: "nfs",
  group: "storage",
  position: 40,
  icon: "nfs",
  scope: "cluster",
  service: "nfs",
  reads: ["nfs"],
  goKey: "n",
  load: () => import("./NfsPage"),
});
