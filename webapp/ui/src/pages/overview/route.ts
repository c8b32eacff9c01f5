import { queries } from "@/api/queries";
import { definePage } from "@/app/page";
import { checksQuery } from "@/health/data";
import OverviewPage from "./OverviewPage";

export const page = definePage({
  name: "overview",
  group: "watch",
  position: 10,
  icon: "overview",
  scope: "cluster",
  path: "",
  goKey: "v",
  catalogues: ["health"],
  // Bundled with the frame: it is opened first, and a separate chunk would cost a round trip. Also listed in
  // app/ahead.ts, which prefetches them. Not the status: it queries a monitor, which may take longer than the
  // page should wait.
  first: (fsid) => [
    checksQuery(fsid),
    queries.osds(fsid),
    queries.mons(fsid),
    queries.servers(fsid),
    queries.events(fsid),
  ],
  load: async () => ({ default: OverviewPage }),
});
