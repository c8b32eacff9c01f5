import { Text } from "@mantine/core";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { osdAction, together } from "@/api/actions";
import type { FlagRow, ServerRow } from "@/api/types";
import { CodeBlock } from "@/components/CodeBlock";
import { applicable, removeAction, type RowAction } from "@/components/RowMenu";
import { closeSheet, type Focus, openForm, openSheet } from "@/components/sheets";
import { useCan } from "@/components/useCan";
import { flagId } from "@/api/configuration";
import { endMaintenance, forgetHost, startMaintenance } from "./actions";
import { maintenanceChecks, returnChecks, upChecks } from "./checks";
import { type Drain, osdsOf } from "./data";

const HOUR = 3600;
/** For how long; 0: until somebody ends it. */
const TIMES = [HOUR / 2, HOUR, 2 * HOUR, 4 * HOUR, 8 * HOUR, 24 * HOUR, 0];

/** Stops all of Ceph's daemons on a host, and starts them. */
const STOP = "systemctl stop ceph.target";

export function useHostSheets(fsid: string) {
  const { t } = useTranslation("hosts");
  const can = useCan();
  return useMemo(() => {
    const drain = (row: ServerRow, from: Focus) => {
      const host = row.hostname;
      openSheet({
        actions: osdsOf(row, fsid).map((id) => osdAction(fsid, { id }, "out")),
        title: t("drain.title", { host }),
        text: t("drain.text"),
        button: t("drain.button"),
        headline: t("drain.headline", { host }),
        moves: fsid,
        typed: host,
        undo: {
          headline: t("undrain.headline", { host }),
          action: together(osdsOf(row, fsid).map((id) => osdAction(fsid, { id }, "in"))),
        },
        returnTo: from,
      });
    };

    const undrain = (row: ServerRow, { osds }: Drain, from: Focus = null) => {
      const host = row.hostname;
      openSheet({
        actions: osds.map((id) => osdAction(fsid, { id }, "in")),
        title: t("undrain.title", { host }),
        text: t("undrain.text"),
        button: t("undrain.button"),
        headline: t("undrain.headline", { host }),
        moves: fsid,
        checks: upChecks(fsid, osds, t),
        returnTo: from,
      });
    };

    const start = (row: ServerRow, flag: FlagRow | undefined, from: Focus = null) => {
      const host = row.hostname;
      openForm({
        title: t(flag ? "maintenance.changeTitle" : "maintenance.title", { host }),
        text: (
          <>
            <Text mb="xs">{t("maintenance.text")}</Text>
            <Text mb="xs">{t("maintenance.stop")}</Text>
            <CodeBlock text={STOP} label={t("maintenance.stopLabel")} />
          </>
        ),
        button: t(flag ? "maintenance.change" : "maintenance.begin"),
        fields: [
          {
            name: "expires_in",
            label: t("maintenance.time"),
            help: t("maintenance.timeHelp"),
            kind: "select",
            options: TIMES.map((seconds) => ({
              value: String(seconds),
              label:
                seconds === 0
                  ? t("maintenance.forever")
                  : seconds < HOUR
                    ? t("maintenance.minutes", { count: seconds / 60 })
                    : t("maintenance.hours", { count: seconds / HOUR }),
            })),
          },
          {
            name: "reason",
            label: t("maintenance.reason"),
            help: t("maintenance.reasonHelp"),
            placeholder: t("maintenance.reasonExample"),
          },
        ],
        initial: { expires_in: String(2 * HOUR), reason: flag?.reason ?? "" },
        action: ({ expires_in, reason }) =>
          startMaintenance(fsid, host, String(reason ?? ""), Number(expires_in) || null),
        headline: () => t(flag ? "maintenance.changeHeadline" : "maintenance.headline", { host }),
        undo: flag
          ? undefined
          : () => ({
              headline: t("end.headline", { host }),
              action: endMaintenance(fsid, {
                id: flagId({ flag: "noout", scope: "host", target: host }),
                target: host,
              }),
            }),
        checks: maintenanceChecks(fsid, row, t),
        typed: host,
        alternatives: flag
          ? []
          : [
              {
                label: t("drain.action"),
                help: t("drain.help"),
                run: () => {
                  closeSheet();
                  drain(row, from);
                },
              },
            ],
        returnTo: from,
      });
    };

    const end = (row: ServerRow, flag: FlagRow, from: Focus = null) => {
      const host = row.hostname;
      openSheet({
        actions: [endMaintenance(fsid, flag)],
        title: t("end.title", { host }),
        text: t("end.text"),
        button: t("end.button"),
        headline: t("end.headline", { host }),
        checks: returnChecks(fsid, row, t),
        returnTo: from,
      });
    };

    const forget = (row: ServerRow, from: Focus = null, onSent?: () => void) =>
      openSheet({
        actions: [forgetHost(row.fqdn)],
        title: t("forget.title", { host: row.fqdn }),
        text: t("forget.text"),
        button: t("forget.button"),
        headline: t("forget.headline", { host: row.fqdn }),
        danger: true,
        onSent,
        returnTo: from,
      });

    /** The actions that the signed-in user may run now. */
    const actionsOf = (
      row: ServerRow,
      flag: FlagRow | undefined,
      drained: Drain | undefined,
      onGone?: () => void,
    ): RowAction[] => {
      const hasOsds = osdsOf(row, fsid).length > 0;
      // One that reports comes back at once.
      const reports = row.agent.state === "ok" || row.agent.state === "error";
      return applicable([
        {
          key: "maintenance",
          label: t(flag ? "maintenance.changeAction" : "maintenance.action"),
          icon: "clock",
          when: hasOsds && can("config", "create"),
          run: (from) => start(row, flag, from),
        },
        drained
          ? {
              key: "undrain",
              label: t("undrain.action"),
              icon: "undo",
              when: can("osd", "update"),
              run: (from) => undrain(row, drained, from),
            }
          : {
              key: "drain",
              label: t("drain.start"),
              icon: "recovery",
              when: hasOsds && can("osd", "update"),
              run: (from) => drain(row, from),
            },
        ...(flag && can("config", "delete")
          ? [{ key: "end", label: t("end.action"), icon: "play" as const, run: (from: Focus) => end(row, flag, from) }]
          : []),
        {
          ...removeAction(t("forget.action"), (from) => forget(row, from, onGone)),
          key: "forget",
          when: !reports && can("host", "delete"),
        },
      ]);
    };

    return { start, end, undrain, forget, actionsOf };
  }, [fsid, t, can]);
}
