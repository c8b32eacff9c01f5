import { openForm, openSheet, type Sheet } from "@/components/sheets";
import { command } from "./actions";
import { FORCE, known, notInUse } from "./checks";
import type { Context, Focus, Offer } from "./context";
import type { ImageRow } from "./data";
import { namespaceOf } from "./words";

type Verb = "enable_mirroring" | "disable_mirroring" | "promote" | "demote" | "resync";

/** Mirroring is enabled and disabled for single images only in a namespace of the mode `image`. */
export function mirroringOffers(context: Context, { id, name, mirroring }: ImageRow): Offer[] {
  const { fsid, t, namespaces } = context;
  const mode = namespaces.find((namespace) => namespace.id === namespaceOf(id))?.mirroring;
  const call = (verb: Verb, body?: object) => command(fsid, "rbd_image", id, verb, body);
  const sheet = (verb: Verb, returnTo: Focus) =>
    ({
      title: t(`${verb}.title`, { image: id }),
      text: t(`${verb}.text`),
      button: t(`${verb}.label`),
      headline: t(`${verb}.headline`, { image: id }),
      returnTo,
    }) satisfies Partial<Sheet>;
  const forceable = (verb: Verb) => ({ actions: [call(verb)], forced: [call(verb, { force: true })], forcedBy: FORCE, typed: name, danger: true });

  function enable(from: Focus) {
    const texts = sheet("enable_mirroring", from);
    openForm({
      ...texts,
      fields: [
        {
          name: "mode",
          label: t("mirroring.mode"),
          help: t("enable_mirroring.modeHelp"),
          kind: "select",
          options: ["snapshot", "journal"].map((value) => ({ value, label: value })),
        },
      ],
      initial: { mode: "snapshot" },
      action: (parsed) => call("enable_mirroring", parsed),
      headline: () => texts.headline,
    });
  }

  function disable(from: Focus) {
    const checks = known(!mirroring?.primary && { key: FORCE, tone: "err", text: t("disable_mirroring.notPrimary") });
    openSheet({ ...sheet("disable_mirroring", from), ...forceable("disable_mirroring"), checks, always: true });
  }

  // Only the other cluster knows whether it has demoted the image, so the user chooses force.
  function promote(from: Focus) {
    const texts = sheet("promote", from);
    const forced: Sheet = { ...texts, text: t("promote.forcedText"), actions: [call("promote", { force: true })], danger: true, typed: name, always: true };
    openForm({
      ...texts,
      fields: [{ name: "force", label: t("promote.force"), help: t("promote.forceHelp"), kind: "switch" }],
      initial: { force: false },
      action: () => call("promote"),
      confirm: ({ force }) => (force ? forced : undefined),
      headline: () => texts.headline,
    });
  }

  const demote = (from: Focus) => openSheet({ ...sheet("demote", from), ...forceable("demote"), checks: notInUse(context, id) });
  const resync = (from: Focus) => openSheet({ ...sheet("resync", from), actions: [call("resync")], danger: true, typed: name, always: true });

  const offers: (Omit<Offer, "label"> & { key: Verb })[] = [
    { key: "enable_mirroring", needs: "update", when: !mirroring && mode === "image", run: enable },
    { key: "promote", needs: "update", when: mirroring !== null && !mirroring.primary, run: promote },
    { key: "demote", needs: "update", when: mirroring !== null && mirroring.primary !== false, run: demote },
    { key: "resync", needs: "delete", when: mirroring?.primary === false, danger: true, run: resync },
    { key: "disable_mirroring", needs: "delete", when: mirroring !== null && mode !== "pool", danger: true, run: disable },
  ];
  return offers.map((offer) => ({ ...offer, label: t(`${offer.key}.label`) }));
}
