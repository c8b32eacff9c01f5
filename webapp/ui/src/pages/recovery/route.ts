import { definePage } from "@/app/page";

export const page = definePage({
  name: "recovery",
  group: "watch",
  position: 8,
  icon: "recovery",
  scope: "server",
  reads: ["rbd"],
  load: () => import("./RecoveryPage"),
  below: { $id: () => import("./PlanPage") },
});
