import type { TFunction } from "i18next";
import { osdAction } from "@/api/actions";
import { safeToDestroy } from "@/api/checks";
import { impactOf } from "@/api/impact";
import { command } from "@/api/resources";
import type { OsdRow } from "@/api/types";
import { type Check, type Focus, openForm, openSheet } from "@/components/sheets";
import { changeRemoval, keepOsd, removeOsd, switchLight } from "@/orchestrator/actions";
import { daemonAdmission } from "@/orchestrator/admission";
import { type DiskRow, diskId, type Removal } from "@/orchestrator/data";

/** Disk replacement and OSD removal on a managed host. */
export function removalSheets(
  fsid: string,
  osd: Pick<OsdRow, "id" | "destroyed">,
  { foreign, wipes }: { foreign: boolean; wipes: boolean },
  t: TFunction<"orchestrator">,
) {
  const id = osd.id ?? 0;
  const name = `osd.${id}`;
  /** What it means for the data that nothing is placed there any more. */
  const emptied = (signal: AbortSignal) => impactOf(fsid, [osdAction(fsid, { id }, "out")], signal);
  /** Without the drain, the stop can have risks of its own. */
  const admission = (signal: AbortSignal) =>
    daemonAdmission(fsid, { id: name, type: "osd", daemon_id: String(id) }, t)(signal).catch(() => []);
  // With cephadm, the destroyed id is all that is left of a replacement that waits.
  const ended = foreign ? [] : [keepOsd(fsid, id)];

  return {
    replace: (returnTo: Focus) =>
      openSheet({
        actions: [removeOsd(fsid, id, { replace: true, ...(wipes && { zap: true }) })],
        title: t("removal.replace.title", { osd: name }),
        text: t(wipes ? "foreign.replaceAndWipe" : "removal.replace.text", { osd: name }),
        danger: wipes,
        always: wipes,
        button: t("removal.replace.button"),
        headline: t("removal.replace.headline", { osd: name }),
        desiredState: true,
        checks: osd.destroyed ? undefined : emptied,
        typed: name,
        returnTo,
      }),

    remove: (returnTo: Focus) =>
      openForm({
        title: t("removal.remove.title", { osd: name }),
        text: t("removal.remove.text", { osd: name }),
        button: t("removal.remove.button"),
        danger: true,
        fields: [
          {
            name: "zap",
            label: t("removal.remove.wipe"),
            help: t(foreign ? "foreign.wipeHelp" : "removal.remove.wipeHelp"),
            kind: "switch",
          },
          { name: "paced", label: t("removal.remove.paced"), help: t("removal.remove.pacedHelp"), kind: "switch" },
        ],
        initial: { zap: true, paced: false },
        action: ({ zap, paced }) => removeOsd(fsid, id, { zap: Boolean(zap), ...(paced && { paced: true }) }),
        headline: () => t("removal.remove.headline", { osd: name }),
        desiredState: true,
        checks: osd.destroyed ? undefined : emptied,
        typed: name,
        returnTo,
      }),

    /** Its data cannot be moved or read: continue without it. */
    skipDrain: (returnTo: Focus) =>
      openSheet({
        actions: [changeRemoval(fsid, id, {})],
        title: t("removal.skipDrain.title", { osd: name }),
        text: t("removal.skipDrain.text"),
        button: t("removal.skipDrain.button"),
        headline: t("removal.skipDrain.headline", { osd: name }),
        desiredState: true,
        danger: true,
        checks: async (signal) => {
          // No refusal names this risk: accepting it is what skips the drain.
          const [code, detail] = ["not_safe_to_destroy", t("removal.skipDrain.risk", { osd: name })];
          const risks = [{ code, detail, accept: [`${code}:${name}`], manual: null }];
          const unknown: Check = { key: "safe", tone: "unknown", text: t("removal.skipDrain.unknown") };
          const [safety = unknown] = await safeToDestroy(fsid, [id])(signal).catch(() => []);
          return [{ ...safety, risks }, ...(await admission(signal))];
        },
        typed: name,
        returnTo,
      }),

    keep: (returnTo: Focus) =>
      openSheet({
        actions: [keepOsd(fsid, id)],
        title: t("removal.keep.title", { osd: name }),
        text: t("removal.keep.text"),
        button: t("removal.keep.button"),
        headline: t("removal.keep.headline", { osd: name }),
        desiredState: true,
        returnTo,
      }),

    /** No new disk will come: purge the OSD id too. */
    giveUp: (returnTo: Focus) =>
      openSheet({
        actions: [...ended, command(fsid, "osd", id, "purge")],
        title: t("removal.giveUp.title", { osd: name }),
        text: t("removal.giveUp.text", { osd: name }),
        button: t("removal.giveUp.button"),
        headline: t("removal.giveUp.headline", { osd: name }),
        danger: true,
        checks: safeToDestroy(fsid, [id]),
        typed: name,
        returnTo,
      }),

    choose: (disk: DiskRow, returnTo: Focus) =>
      openSheet({
        actions: [changeRemoval(fsid, id, { new_disk: disk.path })],
        title: t("removal.choose.title", { osd: name, disk: disk.path }),
        text: t("removal.choose.text", { disk: disk.path, host: disk.host }),
        button: t("removal.choose.button"),
        headline: t("removal.choose.headline", { osd: name, disk: disk.path }),
        desiredState: true,
        returnTo,
      }),

    light: ({ host, disk }: Removal, returnTo: Focus) => {
      const [on, off] = [true, false].map((wanted) => switchLight(fsid, diskId(host, disk), wanted));
      openSheet({
        actions: [on!],
        title: t("disk.light.title", { disk, host }),
        text: t("disk.light.text"),
        button: t("disk.light.on"),
        headline: t("disk.light.headlineOn", { disk, host }),
        undo: { headline: t("disk.light.headlineOff", { disk, host }), action: off! },
        returnTo,
      });
    },
  };
}
