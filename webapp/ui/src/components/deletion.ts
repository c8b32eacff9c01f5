import type { TFunction } from "i18next";
import type { Action } from "@/api/action";
import { openSheet, type Sheet } from "./sheets";
import { toasts } from "./toasts";

/** The reply to `GET …/<id>/deletion`. */
export interface Deletion {
  used_bytes: number | null;
  clients: string[] | null;
  confirm: string | null;
}

interface Asking extends Pick<Sheet, "title" | "text" | "button" | "returnTo" | "onSent" | "alternatives"> {
  read: () => Promise<Deletion>;
  /** The command `remove`, with this body. */
  remove: (body: { confirm?: string }) => Action;
  t: TFunction<"common">;
  bytes: (size: number) => string;
}

const CLIENTS_SHOWN = 10;

/** Reads what would be destroyed, and asks for the sentence that states it. */
export async function askToDelete({ read, remove, t, bytes, ...sheet }: Asking): Promise<void> {
  let found: Deletion;
  try {
    found = await read();
  } catch (error) {
    toasts.show({ tone: "bad", text: t("deletion.failed"), detail: error instanceof Error ? error.message : String(error) });
    return;
  }
  const { used_bytes: used, clients, confirm } = found;
  const named = clients && clients.slice(0, CLIENTS_SHOWN).join(", ") + (clients.length > CLIENTS_SHOWN ? ", …" : "");
  openSheet({
    ...sheet,
    danger: true,
    facts: [
      { label: t("deletion.size"), value: used === null ? t("deletion.unknown") : bytes(used) },
      { label: t("deletion.clients"), value: named === null ? t("deletion.unknown") : named || t("deletion.none") },
    ],
    actions: [remove(confirm === null ? {} : { confirm })],
    ...(confirm !== null && { typed: confirm, always: true }),
  });
}
