import { definePage } from "@/app/page";

export const page = definePage({
  name: "work",
  group: "watch",
  position: 7,
  icon: "clock",
  scope: "server",
  reads: ["task"],
  load: () => import("./WorkPage"),
});
