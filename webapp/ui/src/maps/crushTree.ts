import type { IcicleNode } from "./icicle";

/** A bucket as `crush_node` lists it. */
export interface CrushBucket {
  id: number;
  name: string;
  bucket_type: string;
  weight: number;
  items: readonly { id: number; weight: number; pos: number }[];
}

export interface CrushTree {
  buckets: ReadonlyMap<number, CrushBucket>;
  /** In which bucket a bucket or an OSD is; the roots' are missing. Shadow trees of device classes are left out. */
  parents: ReadonlyMap<number, number>;
  roots: readonly CrushBucket[];
  /** Types that occur, from the root down. */
  levels: readonly string[];
  /** Ids of OSDs in the tree's own order. */
  osds: readonly number[];
}

/** `default~ssd` is a shadow of `default`, made by Ceph for rules of a device class. */
const isShadow = (bucket: CrushBucket) => bucket.name.includes("~");

export function crushTree(rows: readonly CrushBucket[], typeRank: (type: string) => number = () => 0): CrushTree {
  const buckets = new Map(rows.filter((row) => !isShadow(row)).map((row) => [row.id, row]));
  const parents = new Map<number, number>();
  for (const bucket of buckets.values()) {
    for (const { id } of bucket.items) parents.set(id, bucket.id);
  }
  const roots = [...buckets.values()]
    .filter(({ id }) => !parents.has(id))
    .toSorted((a, b) => typeRank(b.bucket_type) - typeRank(a.bucket_type) || byName(a, b));
  const depths = new Map<string, number>();
  const osds: number[] = [];
  const seen = new Set<number>();
  const walk = (bucket: CrushBucket, depth: number) => {
    seen.add(bucket.id);
    depths.set(bucket.bucket_type, Math.max(depth, depths.get(bucket.bucket_type) ?? 0));
    for (const child of childrenOf(buckets, bucket)) {
      if (typeof child === "number") osds.push(child);
      else if (!seen.has(child.id)) walk(child, depth + 1);
    }
  };
  for (const root of roots) walk(root, 0);
  const levels = [...depths.keys()].toSorted((a, b) => typeRank(b) - typeRank(a) || depths.get(a)! - depths.get(b)!);
  return { buckets, parents, roots, levels, osds };
}

const collator = new Intl.Collator("en", { numeric: true });
const byName = (a: CrushBucket, b: CrushBucket) => collator.compare(a.name, b.name);

/** Buckets by name, then OSDs by id. */
export function childrenOf(buckets: ReadonlyMap<number, CrushBucket>, bucket: CrushBucket): (CrushBucket | number)[] {
  const inner = bucket.items.flatMap(({ id }) => buckets.get(id) ?? []).toSorted(byName);
  const osds = bucket.items.filter(({ id }) => id >= 0).map(({ id }) => id);
  return [...inner, ...osds.toSorted((a, b) => a - b)];
}

/** The buckets around an item, the nearest first. */
export function ancestors(tree: CrushTree, id: number): CrushBucket[] {
  const found: CrushBucket[] = [];
  for (let at = tree.parents.get(id); at !== undefined && found.length < 32; at = tree.parents.get(at)) {
    const bucket = tree.buckets.get(at);
    if (bucket) found.push(bucket);
  }
  return found;
}

export interface OsdGroup {
  key: string;
  label: string;
  osds: number[];
}

/**
 * OSDs by the bucket of one type that they are in, in the order of the tree. Those without such a
 * bucket make the last group, labelled `rest`; level `""` puts all of them into one group.
 */
export function groupOsds(tree: CrushTree, ids: readonly number[], level: string, rest: string): OsdGroup[] {
  const place = new Map(tree.osds.map((id, at) => [id, at]));
  const sorted = ids.toSorted((a, b) => (place.get(a) ?? Infinity) - (place.get(b) ?? Infinity) || a - b);
  if (level === "") return [{ key: "all", label: "", osds: ids.toSorted((a, b) => a - b) }];
  const groups = new Map<number, OsdGroup>();
  const lost: number[] = [];
  /** Found once per bucket of the OSDs, not once per OSD. */
  const known = new Map<number, CrushBucket | undefined>();
  for (const id of sorted) {
    const parent = tree.parents.get(id);
    if (parent === undefined) {
      lost.push(id);
      continue;
    }
    if (!known.has(parent))
      known.set(
        parent,
        ancestors(tree, id).find((one) => one.bucket_type === level),
      );
    const bucket = known.get(parent);
    if (!bucket) {
      lost.push(id);
      continue;
    }
    const group = groups.get(bucket.id);
    if (group) group.osds.push(id);
    else groups.set(bucket.id, { key: String(bucket.id), label: bucket.name, osds: [id] });
  }
  const made = [...groups.values()];
  return lost.length ? [...made, { key: "rest", label: rest, osds: lost }] : made;
}

/** The tree below a bucket (or all roots) by weight, for the icicle. Keys are ids. */
export function weightTree(tree: CrushTree, top?: number): IcicleNode[] {
  const node = (bucket: CrushBucket, size: number): IcicleNode => {
    const weights = new Map(bucket.items.map((item) => [item.id, item.weight]));
    const children = childrenOf(tree.buckets, bucket).map((child) =>
      typeof child === "number"
        ? { key: String(child), label: `osd.${child}`, size: weights.get(child) ?? 0 }
        : node(child, weights.get(child.id) ?? 0),
    );
    return { key: String(bucket.id), label: bucket.name, size, children };
  };
  const from = top === undefined ? tree.roots : [tree.buckets.get(top)].filter((one) => one !== undefined);
  return from.map((bucket) => node(bucket, bucket.weight));
}
