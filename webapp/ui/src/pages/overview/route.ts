import { summaryQuery } from "@/api/fleet";
import { queries } from "@/api/queries";
import { definePage } from "@/app/page";
import OverviewPage from "./OverviewPage";

export const page = definePage({
  name: "overview",
  group: "watch",
  position: 10,
  icon: "overview",
  scope: "cluster",
  path: "",
  goKey: "v",
  // Bundled with the frame: it is opened first, and a separate chunk would cost a round trip. Also listed in
  // app/ahead.ts, which prefetches them. Not the status: it queries a monitor, which may take longer than the
  // page should wait.
  first: (fsid) => [summaryQuery(fsid), queries.mons(fsid), queries.servers(fsid), queries.pools(fsid)],
  load: async () => ({ default: OverviewPage }),
});
