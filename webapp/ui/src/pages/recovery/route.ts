import { definePage } from "@/app/page";

export const page = definePage({
  name: "recovery",
  group: "fleet",
  position: 30,
  icon: "recovery",
  scope: "server",
  reads: ["rbd"],
  load: () => import("./RecoveryPage"),
  below: { $id: () => import("./PlanPage") },
});
