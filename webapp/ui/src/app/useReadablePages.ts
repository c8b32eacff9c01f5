import { useMemo } from "react";
import { type Scope, useCustomGrants } from "@/components/useCan";
import type { PageDefinition, PageName } from "./page";
import { PAGES } from "./pages";

/** A page that is not named here has something for every role. */
const READS: Partial<Record<PageName, Scope>> = {
  buckets: "s3",
  cephx: "cephx",
  configuration: "config",
  crush: "crush",
  declared: "orchestrator",
  events: "log",
  filesystems: "cephfs",
  graphs: "metrics",
  health: "health",
  hosts: "host",
  images: "rbd",
  nfs: "nfs",
  osds: "osd",
  pgs: "pg",
  pools: "pool",
  requests: "task",
  s3users: "s3",
  subvolumes: "cephfs",
};

/** The pages whose main content the user's role may read. */
export function useReadablePages(): readonly PageDefinition[] {
  const grants = useCustomGrants();
  return useMemo(
    () =>
      PAGES.filter(({ name }) => {
        const scope = READS[name];
        return !grants || !scope || grants[scope]?.includes("read");
      }),
    [grants],
  );
}
