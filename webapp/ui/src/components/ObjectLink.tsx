/** The name of an object, as a link to the place where the UI shows it. */

import { useQuery } from "@tanstack/react-query";
import { Fragment, type ReactNode } from "react";
import { queries } from "@/api/queries";
import { PageLink, type Place, useFsid } from "@/app/links";
import { useReadablePages } from "@/app/useReadablePages";

/** By the name of the API's resource. */
const PLACES: Record<string, (id: string) => Place> = {
  osd: (id) => ({ page: "osds", id }),
  pool: (id) => ({ page: "pools", id }),
  host: (id) => ({ page: "hosts", id }),
  crush_rule: () => ({ page: "crush", search: { tab: "rules" } }),
  erasure_profile: () => ({ page: "pools", search: { tab: "profiles" } }),
  rbd_image: (id) => ({ page: "images", id }),
  rbd_trash: () => ({ page: "images", search: { tab: "trash" } }),
  filesystem: (id) => ({ page: "filesystems", id }),
  fs_client: (id) => ({ page: "filesystems", id: id.split("/")[0], search: { tab: "clients" } }),
  subvolume: (id) => ({ page: "subvolumes", id }),
  bucket: (id) => ({ page: "buckets", id }),
  s3_user: (id) => ({ page: "s3users", id }),
  nfs_cluster: () => ({ page: "nfs" }),
  nfs_export: (id) => ({ page: "nfs", search: { find: id } }),
  cephx_user: (id) => ({ page: "cephx", search: { find: id } }),
  finding: () => ({ page: "health", search: { tab: "checkup" } }),
  recovery_plan: (id) => ({ page: "recovery", id }),
  wait: () => ({ page: "hosts", search: { tab: "services" } }),
};

export function ObjectLink({
  kind,
  id,
  children = id,
}: {
  kind: string | null;
  id: string | null | undefined;
  children?: ReactNode;
}) {
  const place = id ? PLACES[kind ?? ""]?.(id) : undefined;
  return place ? <PageLink {...place}>{children}</PageLink> : children;
}

const useMayOpen = (page: Place["page"]) => useReadablePages().some(({ name }) => name === page);

/** Ceph names pools by name, and their pages go by id. */
export function PoolLink({ name }: { name: string | null | undefined }) {
  const pools = useQuery({ ...queries.pools(useFsid()), enabled: useMayOpen("pools") }).data?.data;
  return (
    <ObjectLink kind="pool" id={pools?.find((pool) => pool.name === name)?.id?.toString()}>
      {name}
    </ObjectLink>
  );
}

/** Leads to the page of the host with this short or full name, or of the host that runs this daemon (`mds.a`). */
export function HostLink({ name, children = name }: { name: string | null | undefined; children?: ReactNode }) {
  const fsid = useFsid();
  const servers = useQuery({ ...queries.servers(fsid), enabled: useMayOpen("hosts") && fsid !== "" }).data?.data;
  const osd = /^osd\.(\d+)$/.exec(name ?? "")?.[1];
  if (osd)
    return (
      <ObjectLink kind="osd" id={osd}>
        {children}
      </ObjectLink>
    );
  const host = servers?.find(
    ({ fqdn, hostname, services }) =>
      fqdn === name || hostname === name || services.some(({ type, id }) => `${type}.${id}` === name),
  );
  return (
    <ObjectLink kind="host" id={host?.fqdn}>
      {children}
    </ObjectLink>
  );
}

/** Several names, separated by commas. */
export function Links({ names, as: Link }: { names: readonly string[]; as: typeof PoolLink | typeof HostLink }) {
  return names.map((name, at) => (
    <Fragment key={name}>
      {at > 0 && ", "}
      <Link name={name} />
    </Fragment>
  ));
}

export function DirectoryLink({
  filesystem,
  path,
  children = `${filesystem}:${path}`,
}: {
  filesystem: string;
  path: string;
  children?: string;
}) {
  return (
    <PageLink page="filesystems" id={filesystem} search={{ tab: "directories", path }}>
      {children}
    </PageLink>
  );
}
