import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { api } from "@/api/client";
import type { RowAction } from "@/components/RowMenu";
import { type Check, closeSheet, type Focus, openSheet } from "@/components/sheets";
import { PG_COMMANDS, type PgCommand, pgCommand } from "./actions";

interface Pg {
  id: string;
  state: string;
  acting: readonly number[];
}

/** Whether the server accepts this command now; not for a PG without a primary. */
async function isValid(fsid: string, id: string, command: PgCommand, signal: AbortSignal): Promise<boolean> {
  const path = { fsid, id, command };
  const { data } = await api.GET("/api/v2/cluster/{fsid}/pg/{id}/command/{command}", { params: { path }, signal });
  return data?.valid ?? false;
}

export function usePgSheets(fsid: string) {
  const { t } = useTranslation("pgs");
  return useMemo(() => {
    const nameOf = (pgs: readonly Pg[]) => (pgs.length === 1 ? pgs[0]!.id : t("several", { count: pgs.length }));

    const checks = (pgs: readonly Pg[], command: PgCommand) => async (signal: AbortSignal) => {
      const found: Check[] = [];
      // In a bulk action, the server refuses individual PGs itself.
      const [first] = pgs;
      if (first && pgs.length === 1 && !(await isValid(fsid, first.id, command, signal))) {
        found.push({ key: "valid", tone: "err", text: t("check.notValid") });
      }
      if (command !== "repair") {
        return found.length ? found : [{ key: "valid", tone: "ok" as const, text: t("check.valid") }];
      }
      const broken = pgs.every(({ state }) => state.split("+").includes("inconsistent"));
      found.push(
        broken
          ? { key: "inconsistent", tone: "ok", text: t("check.inconsistent") }
          : { key: "inconsistent", tone: "warn", text: t("check.notInconsistent") },
      );
      if (pgs.some(({ acting }) => acting.length < 3))
        found.push({ key: "copies", tone: "err", text: t("check.fewReplicas") });
      return found;
    };

    const ask = (pgs: readonly Pg[], command: PgCommand, returnTo: Focus = null) => {
      const pg = nameOf(pgs);
      const repair = command === "repair";
      openSheet({
        actions: pgs.map(({ id }) => pgCommand(fsid, id, command)),
        title: t(`${command}.title`, { pg }),
        text: t(`${command}.text`),
        button: t(`${command}.button`),
        headline: t(`${command}.headline`, { pg }),
        danger: repair,
        checks: checks(pgs, command),
        typed: repair ? pg : undefined,
        always: repair,
        alternatives: repair
          ? [
              {
                label: t("deep_scrub.button"),
                help: t("repair.scrubFirst"),
                run: () => {
                  closeSheet();
                  ask(pgs, "deep_scrub", returnTo);
                },
              },
            ]
          : [],
        returnTo,
      });
    };

    /** For a menu; `valid`: the commands that the server names for the group. */
    const actionsOf = (pg: Pg, valid: readonly string[]): RowAction[] =>
      PG_COMMANDS.filter((command) => valid.includes(command)).map((command) => ({
        key: command,
        label: t(`${command}.action`),
        danger: command === "repair",
        run: (from) => ask([pg], command, from),
      }));

    /** Bulk actions; repairs are confirmed one by one. */
    const bulk = (pgs: readonly Pg[]): RowAction[] =>
      (["scrub", "deep_scrub"] as const).map((command) => ({
        key: command,
        label: t(`${command}.action`),
        run: (from) => ask(pgs, command, from),
      }));

    return { ask, actionsOf, bulk };
  }, [fsid, t]);
}
