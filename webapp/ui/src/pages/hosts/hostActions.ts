import { useCallback } from "react";
import type { RowAction } from "@/components/RowMenu";
import { useManagedHostSheets } from "@/orchestrator/hostSheets";
import { isForeign, useOwnOrchestrator } from "@/orchestrator/useOrchestrated";
import type { HostView } from "@/hosts/data";
import { useHostSheets } from "@/hosts/sheets";

/** What its actions depend on. */
export type HostContext = Pick<HostView, "row" | "maintenance" | "drain" | "managed">;

/** Kept for a managed host: ending what was set manually. */
const LEFT = ["end", "forget"];

/** A host's actions: by flags and OSD commands, or through the orchestrator if it is managed. */
export function useHostActions(fsid: string): (host: HostContext, onGone?: () => void) => RowAction[] {
  const sheets = useHostSheets(fsid);
  const managing = useManagedHostSheets(fsid);
  const orchestrated = useOwnOrchestrator(fsid);
  return useCallback(
    ({ row, maintenance, drain, managed }, onGone) => {
      const usual = sheets.actionsOf(row, maintenance, drain, onGone);
      // cephadm and Rook would list a forgotten host again.
      if (managed && isForeign(managed))
        return [...managing.actionsOf(row, managed), ...usual.filter(({ key }) => key === "end")];
      if (managed) return [...managing.actionsOf(row, managed), ...usual.filter(({ key }) => LEFT.includes(key))];
      return orchestrated || row.agent.manage ? [...usual, ...managing.actionsOf(row, undefined)] : usual;
    },
    [sheets, managing, orchestrated],
  );
}
