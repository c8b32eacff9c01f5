import { Text } from "@mantine/core";
import type { TFunction } from "i18next";
import { acceptKey } from "@/api/actions";
import type { KeyRow } from "@/api/types";
import { CodeBlock } from "@/components/CodeBlock";
import { applicable, type RowAction } from "@/components/RowMenu";
import { type Focus, openSheet } from "@/components/sheets";
import { acceptKeys, deleteKey, rejectKey } from "./actions";

type T = TFunction<"hosts">;

/** Prints the fingerprint locally, without trusting the master. */
const FINGER = "salt-call --local key.finger";

/** What is to be compared before a host is let in. */
function compare(t: T, count: number) {
  return (
    <>
      <Text mb="xs">{t("keys.acceptText", { count })}</Text>
      <Text mb="xs">{t("keys.compare", { count })}</Text>
      <CodeBlock text={FINGER} label={t("keys.command")} />
    </>
  );
}

/** Of keys that `waits` says can be accepted. */
export function acceptWaiting(rows: readonly KeyRow[], t: T, returnTo: Focus): void {
  const [first] = rows;
  const count = rows.length;
  const host = count === 1 ? first!.id : t("keys.several", { count });
  openSheet({
    // Sends the fingerprints, so that a minion key replaced in the meantime is refused.
    actions: [count === 1 ? acceptKey(first!.id, first!.fingerprint) : acceptKeys(rows)],
    title: t("keys.acceptTitle", { host }),
    text: compare(t, count),
    facts: rows.map(({ id, fingerprint }) => ({
      label: t("keys.fingerprintOf", { host: id }),
      value: fingerprint ?? "",
    })),
    button: t("keys.acceptButton", { count }),
    headline: t("keys.acceptHeadline", { host }),
    returnTo,
  });
}

/** Whether it can be accepted or rejected: it waits, and there is a fingerprint to look at. */
export function waits({ status, fingerprint }: KeyRow): boolean {
  return status === "pre" && Boolean(fingerprint);
}

export function keyActions(row: KeyRow, t: T): RowAction[] {
  const { id, fingerprint, status } = row;
  const facts = [{ label: t("keys.fingerprintOf", { host: id }), value: fingerprint || t("keys.noFingerprint") }];
  return applicable([
    {
      key: "accept",
      label: t("keys.accept"),
      icon: "ok",
      when: waits(row),
      run: (from) => acceptWaiting([row], t, from),
    },
    {
      key: "reject",
      label: t("keys.reject"),
      icon: "cancel",
      when: status === "pre",
      run: (returnTo) =>
        openSheet({
          actions: [rejectKey(row)],
          title: t("keys.rejectTitle", { host: id }),
          text: t("keys.rejectText"),
          facts,
          button: t("keys.reject"),
          headline: t("keys.rejectHeadline", { host: id }),
          danger: true,
          returnTo,
        }),
    },
    {
      key: "delete",
      label: t("keys.delete"),
      icon: "trash",
      danger: true,
      run: (returnTo) =>
        openSheet({
          actions: [deleteKey(row)],
          title: t("keys.deleteTitle", { host: id }),
          text: t(status === "accepted" ? "keys.deleteAccepted" : "keys.deleteText"),
          facts,
          button: t("keys.deleteButton"),
          headline: t("keys.deleteHeadline", { host: id }),
          danger: true,
          typed: id,
          always: status === "accepted",
          returnTo,
        }),
    },
  ]);
}

/** Several at once: only those whose fingerprints the sheet can show. */
export function bulkKeys(rows: readonly KeyRow[], t: T): RowAction[] {
  const waiting = rows.filter(waits);
  if (waiting.length === 0 || waiting.length < rows.length) return [];
  return [{ key: "accept", label: t("keys.accept"), icon: "ok", run: (from) => acceptWaiting(waiting, t, from) }];
}
