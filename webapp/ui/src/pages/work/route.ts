import { definePage } from "@/app/page";

export const page = definePage({
  name: "work",
  group: "fleet",
  position: 20,
  icon: "clock",
  scope: "server",
  reads: ["task"],
  load: () => import("./WorkPage"),
});
