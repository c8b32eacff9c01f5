import { definePage } from "@/app/page";

export const page = definePage({
  name: "admin",
  group: "configure",
  position: 60,
  icon: "admin",
  scope: "server",
  // `/admin/` was the original's, and leads to the overview.
  path: "administration",
  goKey: "a",
  load: () => import("./AdminPage"),
  // Minion keys are accepted here as on the hosts page.
  catalogues: ["hosts"],
});
