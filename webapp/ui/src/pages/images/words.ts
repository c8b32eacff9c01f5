/** Texts that are the same in every language, and the arithmetic of forms. */

import type { ImageRow, NamespaceRow, ScheduleRow } from "./data";

const PLATFORMS = {
  kubernetes: "Kubernetes",
  proxmox: "Proxmox VM",
  cinder: "Cinder",
  nova: "Nova",
  glance: "Glance",
} as const;
export const OWNER_KINDS = Object.keys(PLATFORMS) as (keyof typeof PLATFORMS)[];

export function ownerText(owner: Pick<NonNullable<ImageRow["owner"]>, "kind" | "name" | "namespace"> | null): string {
  return owner ? `${PLATFORMS[owner.kind]} ${owner.namespace ? `${owner.namespace}/` : ""}${owner.name}` : "";
}

/** The server's reasons for refusing this operation. */
export function refusals({ restrictions }: Pick<ImageRow, "restrictions">, operation: string): string[] {
  return restrictions.filter(({ refuses }) => refuses.includes(operation)).map(({ reason }) => reason);
}

/** Its platform cannot delete it while it has scheduled snapshots. */
export function isOwned({ restrictions }: Pick<ImageRow, "restrictions">): boolean {
  return restrictions.some(({ code }) => code === "owned");
}

/** The id of an image's namespace. A slash within a name is percent-encoded in ids. */
export function namespaceOf(id: string): string {
  return id.slice(0, id.lastIndexOf("/"));
}

/** A pool or namespace in a list of choices, by its own name and not by its percent-encoded id. */
export function placeOption({ id, pool, name }: Pick<NamespaceRow, "id" | "pool" | "name">) {
  return { value: id, label: name ? `${pool}/${name}` : pool };
}

/** The metrics' batch call splits its list at commas, and trims it. */
export function graphObject(id: string): string {
  return id.replaceAll(",", "%2C").replaceAll(" ", "%20");
}

/** Whether a schedule makes snapshots of this image. */
export function covers(
  schedule: Pick<ScheduleRow, "pool" | "namespace" | "image_id">,
  image: Pick<ImageRow, "pool" | "namespace" | "image_id">,
): boolean {
  return (
    schedule.pool === image.pool &&
    (schedule.namespace ?? image.namespace) === image.namespace &&
    (schedule.image_id ?? image.image_id) === image.image_id
  );
}

/** In seconds, the largest first. */
export const UNITS = { weeks: 604_800, days: 86_400, hours: 3600, minutes: 60, seconds: 1 } as const;
export type Unit = keyof typeof UNITS;

/** In the largest unit that divides it. */
export function inUnits(seconds: number): { count: number; unit: Unit } {
  const unit = (Object.keys(UNITS) as Unit[]).find((each) => seconds % UNITS[each] === 0) ?? "seconds";
  return { count: seconds / UNITS[unit], unit };
}
