import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import type { RowAction } from "@/components/RowMenu";
import { type Check, type Focus, openSheet } from "@/components/sheets";
import { switchModule } from "@/api/configuration";
import type { ModuleRow } from "./data";

/** Orchestrator modules. */
const ORCHESTRATORS: ReadonlySet<string> = new Set(["cephadm", "rook"]);

/** Enabling and disabling modules, with what the cluster loses without them. */
export function useModuleSheets(fsid: string) {
  const { t, i18n } = useTranslation("configuration");
  return useMemo(() => {
    /** What a module is for; empty for one that we do not know. */
    const purposeOf = (name: string): string => {
      const key = `module.does.${name}`;
      return i18n.exists(key, { ns: "configuration" }) ? t(key as "module.does.balancer") : "";
    };

    const lossOf = (name: string): Check => {
      if (ORCHESTRATORS.has(name)) return { key: "loss", tone: "err", text: t("module.check.keeper", { name }) };
      const purpose = purposeOf(name);
      return {
        key: "loss",
        tone: "warn",
        text: purpose ? t("module.check.loss", { purpose }) : t("module.check.unknown"),
      };
    };

    const ask = ({ id: name, enabled }: ModuleRow, returnTo: Focus) => {
      const headline = (on: boolean) => t(on ? "module.enableHeadline" : "module.disableHeadline", { name });
      const restart: Check = { key: "restart", tone: "warn", text: t("module.check.restart") };
      openSheet({
        actions: [switchModule(fsid, name, !enabled)],
        title: t(enabled ? "module.disableTitle" : "module.enableTitle", { name }),
        text: enabled ? undefined : purposeOf(name) || undefined,
        button: t(enabled ? "module.disable" : "module.enable"),
        headline: headline(!enabled),
        danger: enabled,
        typed: name,
        checks: async () => (enabled ? [lossOf(name), restart] : [restart]),
        undo: { headline: headline(enabled), action: switchModule(fsid, name, enabled) },
        returnTo,
      });
    };

    /** Nothing where there is no choice: Ceph runs it always, or it cannot run. */
    const actionsOf = (row: ModuleRow): RowAction[] => {
      if (row.always_on || (!row.enabled && row.can_run === false)) return [];
      return [
        {
          key: "switch",
          label: t(row.enabled ? "module.disable" : "module.enable"),
          icon: row.enabled ? "cancel" : "play",
          danger: row.enabled,
          run: (from) => ask(row, from),
        },
      ];
    };

    return { actionsOf, purposeOf };
  }, [fsid, t, i18n]);
}
