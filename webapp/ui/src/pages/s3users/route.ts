import { definePage } from "@/app/page";

export const page = definePage({
  name: "s3users",
  group: "storage",
  position: 60,
  icon: "s3users",
  scope: "cluster",
  service: "rgw",
  reads: ["s3"],
  goKey: "y",
  load: () => import("./UsersPage"),
  below: { $id: () => import("./UserPage") },
  catalogues: ["buckets"],
});
