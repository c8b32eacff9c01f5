import { type Data, readResource } from "./read";

export type Capacity = Data<"/api/v2/cluster/{fsid}/capacity">;

/** Milliseconds. The stream tells when the server has calculated it again. */
export const SURVEY = 600_000;

export const capacityQuery = (fsid: string) => readResource(fsid, "capacity", { every: SURVEY });

/** What the loss of the worst host does. */
export function hostLoss({
  survives_host: survives,
  heals_host: heals,
}: Pick<Capacity, "survives_host" | "heals_host">) {
  if (survives === null) return { key: "unknown", tone: "quiet" } as const;
  if (!survives) return { key: "blocks", tone: "err" } as const;
  return heals ? ({ key: "heals", tone: "ok" } as const) : ({ key: "survives", tone: "warn" } as const);
}
