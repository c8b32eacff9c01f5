import { type Arguments, command } from "@/api/resources";
import type { Offer } from "@/components/RowMenu";
import { asOptions, type Focus, type FormField, openForm, openSheet, type Sheet } from "@/components/sheets";
import { known, notInUse } from "./checks";
import type { Context, ImageRow } from "./data";
import { namespaceOf } from "./words";

type Verb = "enable_mirroring" | "disable_mirroring" | "promote" | "demote" | "resync";
type Key = Verb | "mirror_schedule";

/** Mirroring is enabled and disabled for single images only in a namespace of the mode `image`. */
export function mirroringOffers(context: Context, { id, name, mirroring, parent }: ImageRow): Offer[] {
  const { fsid, t, namespaces } = context;
  const mode = namespaces.find((namespace) => namespace.id === namespaceOf(id))?.mirroring;
  const call = <V extends Verb>(verb: V, body?: Arguments<"rbd_image", V>) =>
    command(fsid, "rbd_image", id, verb, body);
  const sheet = (verb: Key, returnTo: Focus) =>
    ({
      title: t(`${verb}.title`, { image: id }),
      text: t(`${verb}.text`),
      button: t(`${verb}.label`),
      headline: t(`${verb}.headline`, { image: id }),
      returnTo,
    }) satisfies Partial<Sheet>;
  const dangerous = (verb: "disable_mirroring" | "demote") => ({ actions: [call(verb)], typed: name, danger: true });

  const minutes: FormField<{ interval: number }> = {
    name: "interval",
    label: t("mirroring.interval"),
    kind: "integer",
  };
  const seconds = (count: unknown) => (count === undefined ? undefined : Number(count) * 60);

  function enable(from: Focus) {
    const texts = sheet("enable_mirroring", from);
    openForm<Arguments<"rbd_image", "enable_mirroring">>({
      ...texts,
      fields: [
        {
          name: "mode",
          label: t("mirroring.mode"),
          help: t("enable_mirroring.modeHelp"),
          kind: "select",
          options: asOptions(["snapshot", "journal"]),
        },
        { ...minutes, help: t("enable_mirroring.intervalHelp"), when: (values) => values.mode === "snapshot" },
        {
          name: "flatten",
          label: t("enable_mirroring.flatten"),
          help: t("enable_mirroring.flattenHelp"),
          kind: "switch",
          when: (values) => parent !== null && values.mode === "snapshot",
        },
      ],
      initial: { mode: "snapshot", flatten: true },
      action: (parsed) => call("enable_mirroring", { ...parsed, interval: seconds(parsed.interval) }),
      headline: () => texts.headline,
    });
  }

  function schedule(from: Focus) {
    const texts = sheet("mirror_schedule", from);
    openForm({
      ...texts,
      fields: [{ ...minutes, required: true }],
      initial: { interval: mirroring?.interval ? String(mirroring.interval / 60) : "" },
      action: ({ interval }) => call("enable_mirroring", { interval: seconds(interval) }),
      headline: () => texts.headline,
    });
  }

  function disable(from: Focus) {
    const checks = known(
      !mirroring?.primary && { key: "primary", tone: "err", text: t("disable_mirroring.notPrimary") },
    );
    openSheet({ ...sheet("disable_mirroring", from), ...dangerous("disable_mirroring"), checks, always: true });
  }

  // The server compares both clusters, and its dry run names the risks with the possible loss.
  const promote = (from: Focus) => openSheet({ ...sheet("promote", from), actions: [call("promote")], typed: name });

  const demote = (from: Focus) =>
    openSheet({ ...sheet("demote", from), ...dangerous("demote"), checks: notInUse(context, id, [], true) });

  function resync(from: Focus) {
    const texts = sheet("resync", from);
    openForm<Arguments<"rbd_image", "resync">>({
      ...texts,
      fields: [{ name: "keep", label: t("resync.keep"), help: t("resync.keepHelp"), kind: "switch" }],
      initial: { keep: true },
      action: (parsed) => call("resync", parsed),
      headline: () => texts.headline,
      danger: true,
      typed: name,
      always: true,
    });
  }

  const offers: (Omit<Offer, "label"> & { key: Key })[] = [
    { key: "enable_mirroring", needs: "update", when: !mirroring && mode === "image", run: enable },
    {
      key: "mirror_schedule",
      needs: "update",
      when: mirroring?.mode === "snapshot" && mirroring.primary === true,
      run: schedule,
    },
    { key: "promote", needs: "update", when: mirroring !== null && !mirroring.primary, run: promote },
    { key: "demote", needs: "update", when: mirroring !== null && mirroring.primary !== false, run: demote },
    { key: "resync", needs: "delete", when: mirroring?.primary === false, danger: true, run: resync },
    {
      key: "disable_mirroring",
      needs: "delete",
      when: mirroring !== null && mode !== "pool",
      danger: true,
      run: disable,
    },
  ];
  return offers.map((offer) => ({ ...offer, label: t(`${offer.key}.label`) }));
}
