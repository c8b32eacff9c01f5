import i18next from "i18next";
import type { Action } from "@/api/action";
import { formatBytes } from "@/format/bytes";
import { type BulkItem, type Check, openSheet, type Sheet } from "./sheets";
import { toasts } from "./toasts";

/** The reply to `GET …/<id>/deletion`. */
export interface Deletion {
  used_bytes: number | null;
  clients: string[] | null;
  confirm: string | null;
}

export interface Deletable {
  read: () => Promise<Deletion>;
  /** The command `remove`, with this body. */
  remove: (body: { confirm?: string }) => Action;
}

type Asking = Deletable & Pick<Sheet, "title" | "text" | "button" | "returnTo" | "onSent" | "alternatives">;

const CLIENTS_SHOWN = 10;

function factsOf({ used_bytes: used, clients }: Deletion) {
  const { t, language } = i18next;
  const named = clients && clients.slice(0, CLIENTS_SHOWN).join(", ") + (clients.length > CLIENTS_SHOWN ? ", …" : "");
  return [
    { label: t("deletion.size"), value: used === null ? t("deletion.unknown") : formatBytes(used, language) },
    { label: t("deletion.clients"), value: named === null ? t("deletion.unknown") : named || t("deletion.none") },
  ];
}

/** An object of a bulk deletion. The API gets the sentence that the user has typed for it. */
export function deletionItem(name: string, { read, remove }: Deletable): BulkItem {
  const checks = async (): Promise<Check[]> => {
    const found = await read();
    if (found.confirm === null) return [{ key: "contents", tone: "ok", text: i18next.t("deletion.empty") }];
    const text = factsOf(found)
      .map(({ label, value }) => `${label}: ${value}`)
      .join(" · ");
    return [{ key: "contents", tone: "warn", text, confirm: found.confirm }];
  };
  return { name, checks, action: () => remove({}) };
}

/** Reads what would be destroyed, and asks for the sentence that states it. */
export async function askToDelete({ read, remove, ...sheet }: Asking): Promise<void> {
  const { t } = i18next;
  let found: Deletion;
  try {
    found = await read();
  } catch (error) {
    toasts.show({
      tone: "bad",
      text: t("deletion.failed"),
      detail: error instanceof Error ? error.message : String(error),
    });
    return;
  }
  const { confirm } = found;
  openSheet({
    ...sheet,
    danger: true,
    facts: factsOf(found),
    actions: [remove(confirm === null ? {} : { confirm })],
    ...(confirm !== null && { typed: confirm, always: true }),
  });
}
