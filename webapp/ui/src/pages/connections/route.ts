import { definePage } from "@/app/page";

export const page = definePage({
  name: "connections",
  group: "configure",
  position: 40,
  icon: "connections",
  scope: "server",
  reads: ["cluster"],
  load: () => import("./ConnectionsPage"),
  below: { new: () => import("./NewConnectionPage"), $id: () => import("./ConnectionPage") },
});
