import { definePage } from "@/app/page";
import { fleet } from "./data";

export const page = definePage({
  name: "clusters",
  group: "fleet",
  position: 10,
  icon: "clusters",
  scope: "server",
  goKey: "u",
  load: () => import("./ClustersPage"),
  first: () => [fleet.clusters("")],
  catalogues: ["requests", "events", "problems"],
});
