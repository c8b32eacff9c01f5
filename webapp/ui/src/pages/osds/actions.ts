import type { Action } from "@/api/action";
import { type Update, update } from "@/api/resources";

export const SCRUBS = ["scrub", "deep_scrub", "repair"] as const;
export const ENDINGS = ["lost", "destroy", "purge"] as const;
export type Scrub = (typeof SCRUBS)[number];
export type Ending = (typeof ENDINGS)[number];

export function editOsd(fsid: string, id: number, input: Update<"osd">): Action {
  const { device_class: deviceClass, ...rest } = input;
  // An empty class takes it away, for which the API wants null.
  return update(fsid, "osd", id, { ...rest, device_class: deviceClass === "" ? null : deviceClass });
}
