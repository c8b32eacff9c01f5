import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import type { RowAction } from "@/components/RowMenu";
import { type Focus, openForm, openSheet } from "@/components/sheets";
import { useCan } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import { keepEmpty, createOsd, switchLight, zapDisk } from "./actions";
import type { DiskRow } from "./data";
import { offers } from "./useOrchestrated";

/** An OSD can be created on it now. */
export const isFree = ({ available, kept_empty: kept }: DiskRow) => available && !kept;

/** It holds only remains of removed OSDs, or data without a signature. Nothing else is ever zapped. */
export const isZappable = ({ holds }: DiskRow) =>
  holds.length > 0 &&
  holds.every(({ kind, in_map: inMap }) => kind === "osd_group" || kind === "data" || inMap === false);

/** What the server calls each action. */
const COMMANDS: Record<string, string> = {
  create: "make_osd",
  allow: "update",
  keep: "update",
  light: "light",
  wipe: "zap",
};

/** Actions on the disks of managed hosts. */
export function useDiskSheets(fsid: string) {
  const { t } = useTranslation("orchestrator");
  const format = useFormat();
  const can = useCan();
  return useMemo(() => {
    const facts = (disks: readonly DiskRow[]) =>
      disks.map((disk) => ({
        label: t("disk.on", { host: disk.host }),
        value: [disk.path, format.bytes(disk.size), disk.model].filter(Boolean).join(" · "),
      }));

    const create = (disk: DiskRow, returnTo: Focus) =>
      openForm({
        title: t("disk.create.title", { disk: disk.path, host: disk.host }),
        text: t("disk.create.text", { disk: disk.path, size: format.bytes(disk.size), host: disk.host }),
        button: t("disk.create.button", { count: 1 }),
        fields: [
          {
            name: "device_class",
            label: t("disk.class"),
            help: t("disk.classHelp"),
            suggestions: ["hdd", "ssd", "nvme"],
            advanced: true,
          },
          {
            name: "encrypted",
            label: t("disk.encrypted"),
            help: t("disk.encryptedHelp"),
            kind: "switch",
            advanced: true,
          },
        ],
        initial: { device_class: "", encrypted: false },
        action: (parsed) => createOsd(fsid, disk, parsed),
        headline: () => t("disk.create.headline", { count: 1, disks: disk.id }),
        returnTo,
      });

    const createAll = (disks: readonly DiskRow[], returnTo: Focus) =>
      openSheet({
        actions: disks.map((disk) => createOsd(fsid, disk)),
        title: t("disk.create.titleOf", { count: disks.length }),
        text: t("disk.create.textOf"),
        facts: facts(disks),
        button: t("disk.create.button", { count: disks.length }),
        headline: t("disk.create.headline", { count: disks.length, disks: disks.map(({ id }) => id).join(", ") }),
        returnTo,
      });

    const keep = (disk: DiskRow, kept: boolean, returnTo: Focus) => {
      const word = kept ? "keep" : "allow";
      const values = { disk: disk.path, host: disk.host };
      openSheet({
        actions: [keepEmpty(fsid, disk, kept)],
        title: t(`disk.${word}.title`, values),
        text: t(`disk.${word}.text`),
        button: t(`disk.${word}.button`),
        headline: t(`disk.${word}.headline`, values),
        returnTo,
      });
    };

    const wipe = (disk: DiskRow, returnTo: Focus) =>
      openSheet({
        actions: [zapDisk(fsid, disk)],
        title: t("disk.wipe.title", { disk: disk.path, host: disk.host }),
        text: t(disk.holds.some(({ kind }) => kind === "data") ? "disk.wipe.dataText" : "disk.wipe.text"),
        facts: [
          ...facts([disk]),
          { label: t("disk.column.serial"), value: disk.device_id },
          { label: t("disk.column.holds"), value: disk.holds.map(({ text }) => text).join(", ") },
        ].filter(({ value }) => value),
        button: t("disk.wipe.button"),
        headline: t("disk.wipe.headline", { disk: disk.path, host: disk.host }),
        danger: true,
        typed: disk.id,
        always: true,
        returnTo,
      });

    const lights = (disk: DiskRow, returnTo: Focus) =>
      openForm({
        title: t("disk.light.title", { disk: disk.path, host: disk.host }),
        text: t("disk.light.text"),
        button: t("disk.light.button"),
        fields: [
          {
            name: "light",
            label: t("disk.light.which"),
            kind: "select",
            options: (["ident", "fault"] as const).map((value) => ({ value, label: t(`disk.light.${value}`) })),
          },
          { name: "on", label: t("disk.light.on"), kind: "switch" },
        ],
        initial: { light: "ident", on: true },
        action: ({ light, on }) => switchLight(fsid, disk.id, Boolean(on), light as "ident" | "fault"),
        headline: ({ on }) =>
          t(on ? "disk.light.headlineOn" : "disk.light.headlineOff", { disk: disk.path, host: disk.host }),
        returnTo,
      });

    const actionsOf = (disk: DiskRow): RowAction[] => {
      const actions: RowAction[] = [];
      if (can("orchestrator", "update")) {
        if (disk.available) {
          actions.push(
            {
              key: "create",
              label: t("disk.create.button", { count: 1 }),
              icon: "osds",
              run: (from) => create(disk, from),
            },
            disk.kept_empty
              ? { key: "allow", label: t("disk.allow.button"), icon: "play", run: (from) => keep(disk, false, from) }
              : { key: "keep", label: t("disk.keep.button"), icon: "lock", run: (from) => keep(disk, true, from) },
          );
        }
        actions.push({ key: "light", label: t("disk.light.action"), icon: "sun", run: (from) => lights(disk, from) });
      }
      if (can("orchestrator", "delete") && isZappable(disk)) {
        actions.push({
          key: "wipe",
          label: t("disk.wipe.button"),
          icon: "trash",
          danger: true,
          run: (from) => wipe(disk, from),
        });
      }
      return actions.filter(({ key }) => offers(disk, COMMANDS[key]!));
    };

    /** For several: only what makes sense for each of them. */
    const bulk = (disks: DiskRow[]): RowAction[] =>
      can("orchestrator", "update") && disks.every((disk) => offers(disk, "make_osd"))
        ? [
            {
              key: "create",
              label: t("disk.create.button", { count: disks.length }),
              icon: "osds",
              run: (from) => createAll(disks, from),
            },
          ]
        : [];

    return { actionsOf, bulk };
  }, [fsid, t, format, can]);
}
