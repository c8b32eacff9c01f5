import { definePage } from "@/app/page";

export const page = definePage({
  name: "declared",
  group: "configure",
  position: 50,
  icon: "edit",
  scope: "server",
  reads: ["orchestrator"],
  goKey: "d",
  load: () => import("./DeclaredPage"),
  below: { $id: () => import("./SpecPage") },
});
