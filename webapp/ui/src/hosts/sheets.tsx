import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { osdAction, together } from "@/api/actions";
import type { FlagRow, ServerRow } from "@/api/types";
import { CodeBlock } from "@/components/CodeBlock";
import { applicable, removeAction, type RowAction } from "@/components/RowMenu";
import { closeSheet, type Focus, openForm, openSheet } from "@/components/sheets";
import { useCan } from "@/components/useCan";
import { endMaintenance, forgetHost, startMaintenance } from "./actions";
import { maintenanceChecks, returnChecks, upChecks } from "./checks";
import { type Drain, osdsOf } from "./data";
import { expiryField, HOUR, openExtend, openRelease, reservationOf, reservationsQuery } from "./reservations";

/** Stops all of Ceph's daemons on a host, and starts them. */
const STOP = "systemctl stop ceph.target";

export function useHostSheets(fsid: string) {
  const { t } = useTranslation("hosts");
  const can = useCan();
  const reservations = useQuery({ ...reservationsQuery(fsid), enabled: can("reservation", "read") }).data?.data;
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

    const start = (row: ServerRow, from: Focus = null) => {
      const host = row.hostname;
      openForm({
        title: t("maintenance.title", { host }),
        text: (
          <>
            <Text mb="xs">{t("maintenance.text")}</Text>
            <Text mb="xs">{t("maintenance.stop")}</Text>
            <CodeBlock text={STOP} label={t("maintenance.stopLabel")} />
          </>
        ),
        button: t("maintenance.begin"),
        fields: [
          expiryField(t),
          {
            name: "reason",
            label: t("maintenance.reason"),
            help: t("maintenance.reasonHelp"),
            placeholder: t("maintenance.reasonExample"),
          },
        ],
        initial: { expires_in: String(2 * HOUR), reason: "" },
        action: ({ expires_in, reason }) => startMaintenance(fsid, host, String(reason ?? ""), Number(expires_in)),
        headline: () => t("maintenance.headline", { host }),
        desiredState: true,
        checks: maintenanceChecks(fsid, row, t),
        typed: host,
        alternatives: [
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
      const [host, reservation] = [row.hostname, reservationOf(row, reservations)];
      if (reservation) {
        openRelease(fsid, reservation, t, from);
        return;
      }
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
      const reservation = reservationOf(row, reservations);
      return applicable([
        {
          key: "maintenance",
          label: t(reservation ? "maintenance.changeAction" : "maintenance.action"),
          icon: "clock",
          when: row.services.some((one) => one.fsid === fsid) && can("reservation", reservation ? "update" : "create"),
          run: (from) => (reservation ? openExtend(fsid, reservation, t, from) : start(row, from)),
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
        ...(flag && (reservation ? can("reservation", "update") : can("config", "delete"))
          ? [{ key: "end", label: t("end.action"), icon: "play" as const, run: (from: Focus) => end(row, flag, from) }]
          : []),
        {
          ...removeAction(t("forget.action"), (from) => forget(row, from, onGone)),
          key: "forget",
          when: !reports && can("host", "delete"),
        },
      ]);
    };

    return {
      start,
      end,
      undrain,
      forget,
      actionsOf,
      reservationOf: (row: ServerRow) => reservationOf(row, reservations),
    };
  }, [fsid, t, can, reservations]);
}
