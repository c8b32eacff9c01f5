import type { ReactNode } from "react";
import type { Action, Outcome } from "@/api/action";
import type { Reply } from "@/api/client";
import type { Risk } from "@/api/types";
import { Store, useStore } from "@/store";

/** The element that gets the focus back when a dialog closes. */
export type Focus = HTMLElement | null;

export type CheckTone = "ok" | "warn" | "err" | "unknown";

/** The result of a safety check before an action. */
export interface Check {
  key: string;
  /** `err`: harmful; `unknown`: inconclusive, and treated as unsafe. */
  tone: CheckTone;
  text: string;
  detail?: string;
  /** What the server will refuse for, where its dry run does not tell. The operator accepts each. */
  risks?: readonly Risk[];
  /** The sentence that the API demands as `confirm`. The operator types it. */
  confirm?: string;
}

export interface Alternative {
  label: string;
  /** Why it is safer. */
  help: string;
  /** Opens another sheet or form, or does it at once. */
  run: () => void;
}

interface Common {
  title: string;
  /** What it means, in plain words. */
  text?: ReactNode;
  button: string;
  /** Replaces "Cancel" where that would be ambiguous. */
  keep?: string;
  danger?: boolean;
  /** `xl` leaves room for a table. */
  size?: "lg" | "xl";
  /** Run while the sheet is open; a failed check requires `typed` to be entered. */
  checks?: (signal: AbortSignal) => Promise<Check[]>;
  /** Fsid of the cluster whose data the actions move; the impact is shown with the checks. */
  moves?: string;
  /** A dry run of the actions, repeated whenever they change. */
  dryRun?: (actions: readonly Action[], signal: AbortSignal) => Promise<Check[]>;
  /** The name to be typed when a check is red or not known. */
  typed?: string;
  /** Demand it always: what cannot be undone, and nothing can be checked. */
  always?: boolean;
  alternatives?: Alternative[];
  onSent?: (outcomes: Outcome[]) => void;
  /** The call only stores desired state; the page shows the progress. */
  desiredState?: boolean;
  /** Where the focus goes afterwards, when what opened the sheet is gone by then (an item of a menu). */
  returnTo?: Focus;
}

/** Confirms an action: its explanation, safety checks and command-line equivalents. */
export interface Sheet extends Common {
  kind?: "sheet";
  /** Several are sent one after the other. */
  actions: Action[];
  /** Shown in the toast; by default the title without its question mark. */
  headline?: string;
  /** More to look at before deciding. */
  facts?: { label: string; value: string }[];
  /** The refusal of a first try without a dialog. The sheet shows what it demands. */
  refusal?: unknown;
  /** Takes it back, offered by the toast. */
  undo?: { headline: string; action: Action };
}

export type FieldKind =
  | "text"
  | "password"
  | "integer"
  | "number"
  | "bytes"
  | "select"
  | "switch"
  | "words"
  | "checks"
  | "matrix"
  | "moment"
  | "area"
  | "code";
export type FieldValue = string | boolean;
export type FormValues = Record<string, FieldValue>;
/** What the fields mean: numbers, words, bytes; what was left empty is not there. */
export type Parsed = Record<string, string | number | boolean | string[]>;

/** The kinds of field that yield a value of the type T. */
type Yielding<T> = T extends boolean
  ? { kind: "switch" }
  : T extends number
    ? { kind: "integer" | "number" | "bytes" }
    : T extends readonly string[]
      ? { kind: "words" | "checks" | "matrix" }
      : T extends string
        ? { kind?: "text" | "password" | "select" | "moment" | "area" | "code" }
        : never;

/** A field of a form whose values are V, such as a body of the API. It must be named after a member, and yield its type. */
export type FormField<V = Parsed> = FieldOptions &
  (string extends keyof V
    ? { name: string; kind?: FieldKind }
    : { [K in keyof V & string]: { name: K } & Yielding<V[K]> }[keyof V & string]);

/** The server's errors are shown at the field that has their name. */
interface FieldOptions {
  label: string;
  help?: string;
  required?: boolean;
  /** Of a text that may name an existing object: outer spaces are a part of that name, so they are kept. */
  exact?: boolean;
  /** Of the name of a new object: the names that exist already. */
  taken?: readonly string[];
  /** What an empty field means, where that is something to send. */
  whenEmpty?: number | string;
  /** Of an integer; 1, unless said otherwise. */
  min?: number;
  /** Of a select, checks or a matrix. Checks stand together by `group`, which is a row of a matrix; its columns are the labels. */
  options?: { value: string; label: string; group?: string }[];
  /** Of a text: what others often write there. */
  suggestions?: readonly string[];
  placeholder?: string;
  /** Only shown, and only sent, while this holds. */
  when?: (values: FormValues) => boolean;
  /** Behind "More settings". */
  advanced?: boolean;
}

/** A form with the same parts. Only fields that differ from `initial` are sent when `changesOnly`. */
export interface Form<V = Parsed> extends Common {
  kind: "form";
  fields: FormField<V>[];
  initial: FormValues;
  changesOnly?: boolean;
  /** `initial` is the present state, so the button is off until a value differs. By default, a PATCH edits. */
  edits?: boolean;
  /** The action that the values mean, with its equivalents. */
  action: (parsed: V, values: FormValues) => Action;
  /** For values that destroy something: the sheet that opens in place of sending them. */
  confirm?: (parsed: V, values: FormValues) => Sheet | undefined;
  headline: (parsed: V, values: FormValues) => string;
  /** What takes it back, where that is known. */
  undo?: (parsed: V, values: FormValues) => Sheet["undo"];
}

/** One object of a bulk action. */
export interface BulkItem {
  name: string;
  /** Why the action does not apply to it. */
  refusal?: string | false | null;
  /** The object is skipped if a check is red or not known, unless the server names risks and the user accepts them. */
  checks?: (signal: AbortSignal) => Promise<Check[]>;
  /** Gets what the user has entered into the dialog's `input`. */
  action: (input: string) => Action;
}

/** The same action on several objects. The dialog stays open, and shows the outcome for each. */
export interface Bulk extends Pick<Common, "title" | "text" | "button" | "danger" | "size" | "returnTo"> {
  kind: "bulk";
  items: BulkItem[];
  /** The label of a text that all objects get, such as the name of their snapshots. */
  input?: string;
  /** It cannot be undone and the API demands no sentence, so the number of objects has to be typed. */
  final?: boolean;
}

type Open = Sheet | Form | Bulk;

export interface Opened {
  id: number;
  open: Open;
  /** What the page showed. A dialog that another one has opened has the same array. */
  shown: readonly Reply<unknown>[];
}

const current = new Store<Opened | null>(null);
let counter = 0;
let readShown: () => Opened["shown"] = () => [];

export function setShownReader(read: typeof readShown): void {
  readShown = read;
}

function show(open: Open): void {
  counter += 1;
  current.set({ id: counter, open, shown: current.get()?.shown ?? readShown() });
}

/** Ask before doing something. One sheet is open at a time. */
export function openSheet(sheet: Sheet): void {
  show(sheet);
}

/** With `changesOnly`, every member of V has to be optional. */
export function openForm<V = Parsed>(form: Omit<Form<NoInfer<V>>, "kind">): void;
export function openForm(form: Omit<Form, "kind">): void {
  show({ ...form, kind: "form" });
}

export function openBulk(bulk: Omit<Bulk, "kind">): void {
  show({ ...bulk, kind: "bulk" });
}

export function closeSheet(): void {
  current.set(null);
}

export function useOpenSheet(): Opened | null {
  return useStore(current);
}

/** Options whose labels are their values. */
export const asOptions = (values: readonly string[]) => values.map((value) => ({ value, label: value }));
