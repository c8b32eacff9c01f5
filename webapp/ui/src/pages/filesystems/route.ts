import { definePage } from "@/app/page";

export const page = definePage({
  name: "filesystems",
  group: "storage",
  position: 20,
  icon: "filesystems",
  scope: "cluster",
  service: "cephfs",
  reads: ["cephfs"],
  goKey: "f",
  load: () => import("./FilesystemsPage"),
  below: { $id: () => import("./FilesystemPage") },
  catalogues: ["graph"],
});
