import { useEffect } from "react";
import { Store, useStore } from "@/store";

export type ShortcutGroup = "everywhere" | "go" | "table" | "page";

export interface Shortcut {
  /** Keys as `KeyboardEvent.key` names them; a space stands between keys pressed one after the other. */
  keys: string;
  label: string;
  group: ShortcutGroup;
  run: () => void;
}

/** Milliseconds within which the second key of a sequence must come. */
const SEQUENCE = 1500;

const registered = new Store<readonly (readonly Shortcut[])[]>([]);
let pending: { key: string; at: number } | null = null;

/**
 * Registers shortcuts while the component is mounted. Memoize the list, or the function that builds it (after
 * the first paint): a new one is registered again.
 */
export function useShortcuts(shortcuts: readonly Shortcut[] | (() => readonly Shortcut[])): void {
  useEffect(() => {
    const added = typeof shortcuts === "function" ? shortcuts() : shortcuts;
    registered.set([...registered.get(), added]);
    return () => registered.set(registered.get().filter((list) => list !== added));
  }, [shortcuts]);
}

/** All that work now, for the help. */
export function useRegisteredShortcuts(): readonly (readonly Shortcut[])[] {
  return useStore(registered);
}

const TYPING = "input:not([type=checkbox]):not([type=radio]), textarea, select, [contenteditable]";

/** Whether keys mean text, or something to a widget of its own. Escape is no text: it leaves the field. */
function busy({ target, key }: KeyboardEvent): boolean {
  const dialog = document.querySelector("[role=dialog]");
  // One that is open holds the focus, or has just lost it with a button that went. One that was closed
  // stays in the document for a moment, in which the focus, and so the keys, are the page's again.
  if (dialog && (target === document.body || dialog.contains(target as Node))) return true;
  const own = "[role=menu], [role=listbox]";
  return target instanceof Element && target.closest(key === "Escape" ? own : `${TYPING}, ${own}`) !== null;
}

export function leaveField(): void {
  const field = document.activeElement;
  if (field instanceof HTMLElement && field.matches(TYPING)) field.blur();
}

/** A focused button, link or widget handles Enter and Space itself; a row in a widget does not. */
function handlesKey(target: EventTarget | null): boolean {
  return (
    target instanceof Element && (target.closest("a, button, summary") !== null || target.matches("[tabindex='0']"))
  );
}

/** Those registered last come first: a page's keys win over the shell's. */
function find(keys: string): Shortcut | undefined {
  return registered
    .get()
    .toReversed()
    .flatMap((list) => list.filter((one) => one.keys === keys))[0];
}

function begins(key: string): boolean {
  return registered.get().some((list) => list.some((one) => one.keys.startsWith(`${key} `)));
}

export function onKey(event: KeyboardEvent): void {
  if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey || event.isComposing || busy(event))
    return;
  const { key } = event;
  const first = pending && event.timeStamp - pending.at < SEQUENCE ? pending.key : null;
  pending = null;
  if ((key === "Enter" || key === " ") && handlesKey(event.target)) return;
  const hit = (first && find(`${first} ${key}`)) || find(key);
  if (hit) {
    event.preventDefault();
    hit.run();
  } else if (begins(key)) {
    pending = { key, at: event.timeStamp };
  }
}
