import { queries } from "@/api/queries";
import type { OsdRow } from "@/api/types";
import { definePage, objectsOf } from "@/app/page";

export const page = definePage({
  name: "osds",
  group: "hardware",
  position: 20,
  icon: "osds",
  scope: "cluster",
  reads: ["osd"],
  goKey: "o",
  load: () => import("./OsdsPage"),
  below: { $id: () => import("./OsdPage") },
  catalogues: ["maps", "graph", "events", "devices", "orchestrator", "past"],
  objects: objectsOf(queries.osds, (osds: OsdRow[]) =>
    osds.map(({ id, server }) => ({ id: String(id), label: `osd.${id}`, hint: server ?? undefined })),
  ),
});
