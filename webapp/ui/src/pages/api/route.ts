import { definePage } from "@/app/page";

export const page = definePage({
  name: "api",
  group: "configure",
  position: 70,
  icon: "api",
  scope: "server",
  // `/api` is the API itself.
  path: "explorer",
  goKey: "x",
  load: () => import("./ApiPage"),
});
