import { readResource } from "@/api/read";
import { childrenOf, type CrushTree } from "@/maps/crushTree";

export const crushQueries = {
  nodes: (fsid: string) => readResource(fsid, "crush_node"),
  types: (fsid: string) => readResource(fsid, "crush_type"),
  rules: (fsid: string) => readResource(fsid, "crush_rule"),
  classes: (fsid: string) => readResource(fsid, "device_class"),
  tunables: (fsid: string) => readResource(fsid, "crush_tunables"),
  df: (fsid: string) => readResource(fsid, "osd_df", { every: 60_000 }),
};

/** A bucket or an OSD, as a line of the tree. */
export interface TreeRow {
  id: number;
  name: string;
  type: string;
  depth: number;
  weight: number;
  osds: number;
  /** Bytes of all OSDs below; null: not known of any. */
  size: number | null;
  used: number | null;
}

interface Space {
  size: number;
  used: number;
}

/** The tree in its own order, parents before what they hold. */
export function treeRows(tree: CrushTree, space: ReadonlyMap<number, Space>): TreeRow[] {
  const rows: TreeRow[] = [];
  const walk = (id: number, name: string, type: string, weight: number, depth: number): TreeRow => {
    const row: TreeRow = { id, name, type, depth, weight, osds: 0, size: null, used: null };
    rows.push(row);
    const bucket = tree.buckets.get(id);
    if (!bucket) {
      const known = space.get(id);
      return Object.assign(row, { osds: 1, size: known?.size ?? null, used: known?.used ?? null });
    }
    const weights = new Map(bucket.items.map((item) => [item.id, item.weight]));
    for (const child of childrenOf(tree.buckets, bucket)) {
      const below =
        typeof child === "number"
          ? walk(child, `osd.${child}`, "osd", weights.get(child) ?? 0, depth + 1)
          : walk(child.id, child.name, child.bucket_type, weights.get(child.id) ?? 0, depth + 1);
      row.osds += below.osds;
      if (below.size !== null) row.size = (row.size ?? 0) + below.size;
      if (below.used !== null) row.used = (row.used ?? 0) + below.used;
    }
    return row;
  };
  for (const root of tree.roots) walk(root.id, root.name, root.bucket_type, root.weight, 0);
  return rows;
}

/** What each OSD below a bucket weighs, when all weigh the same: then one command gives it back. */
export function commonWeight(tree: CrushTree, id: number): number | null {
  const weights = new Set<number>();
  const walk = (bucket: number) => {
    for (const item of tree.buckets.get(bucket)?.items ?? []) {
      if (item.id < 0) walk(item.id);
      else weights.add(item.weight);
    }
  };
  walk(id);
  return weights.size === 1 ? [...weights][0]! : null;
}
