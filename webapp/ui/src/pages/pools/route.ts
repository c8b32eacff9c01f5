import { queries } from "@/api/queries";
import type { PoolRow } from "@/api/types";
import { definePage, objectsOf } from "@/app/page";

export const page = definePage({
  name: "pools",
  group: "storage",
  position: 5,
  icon: "pools",
  scope: "cluster",
  reads: ["pool"],
  goKey: "p",
  load: () => import("./PoolsPage"),
  below: { $id: () => import("./PoolPage") },
  catalogues: ["graph", "past"],
  objects: objectsOf(queries.pools, (pools: PoolRow[]) =>
    pools.map(({ id, name }) => ({ id: String(id), label: name ?? "" })),
  ),
});
