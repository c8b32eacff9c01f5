import { definePage } from "@/app/page";

export const page = definePage({
  name: "buckets",
  group: "storage",
  position: 50,
  icon: "buckets",
  scope: "cluster",
  service: "rgw",
  reads: ["s3"],
  goKey: "j",
  load: () => import("./BucketsPage"),
  below: { "$id/$": () => import("./BucketPage") },
});
