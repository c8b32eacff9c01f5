import type { Action } from "@/api/action";
import { command, create } from "@/api/resources";
import type { CrushBucket } from "@/maps/crushTree";

/** Puts one OSD into a bucket, beside what that holds. */
export function moveOsd(fsid: string, osd: number, target: CrushBucket): Action {
  return command(fsid, "osd", osd, "move", { to: { type: target.bucket_type, name: target.name } });
}

/** An empty bucket, in another or as a root of its own. */
export function createBucket(
  fsid: string,
  { name, type }: { name: string; type: string },
  parent: CrushBucket | undefined,
): Action {
  return create(fsid, "crush_node", { name, bucket_type: type, items: [], ...(parent ? { parent: parent.id } : {}) });
}
