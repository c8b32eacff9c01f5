import { parseBytes, sizeFault } from "@/format/bytes";
import type { Form, FormField, FormValues, Parsed } from "./sheets";

/** Client-side validation errors; keys below `field` in the catalogue. */
export type Fault = "required" | "taken" | "wholeNumber" | "wholeOrZero" | "number" | ReturnType<typeof sizeFault>;

const VERBATIM = new Set<FormField["kind"]>(["password", "area", "code", "select"]);

/** The parsed values, or validation errors. Hidden and empty fields are omitted. */
export function readForm(fields: FormField[], values: FormValues): { parsed: Parsed; faults: Record<string, Fault> } {
  const parsed: Parsed = {};
  const faults: Record<string, Fault> = {};
  for (const field of fields) {
    if (field.when && !field.when(values)) continue;
    const value = values[field.name] ?? "";
    if (typeof value === "boolean") {
      parsed[field.name] = value;
      continue;
    }
    const text = field.exact || VERBATIM.has(field.kind) ? value : value.trim();
    if (field.kind === "words" || field.kind === "checks" || field.kind === "matrix") {
      const words = text.split(/[\s,]+/).filter(Boolean);
      if (field.required && words.length === 0) faults[field.name] = "required";
      else parsed[field.name] = words;
      continue;
    }
    if (text === "") {
      if (field.required) faults[field.name] = "required";
      else if (field.whenEmpty !== undefined) parsed[field.name] = field.whenEmpty;
      continue;
    }
    const read = readField(field, text);
    if (typeof read === "object") faults[field.name] = read.fault;
    else parsed[field.name] = read;
  }
  return { parsed, faults };
}

function readField({ kind, min = 1, taken }: FormField, text: string): string | number | { fault: Fault } {
  switch (kind) {
    case "integer": {
      const value = /^\d{1,15}$/.test(text) ? Number(text) : -1;
      return value >= min ? value : { fault: min === 0 ? "wholeOrZero" : "wholeNumber" };
    }
    case "number": {
      const value = Number(text);
      return Number.isFinite(value) ? value : { fault: "number" };
    }
    case "bytes":
      return parseBytes(text) ?? { fault: sizeFault(text) };
    default:
      return taken?.includes(text) ? { fault: "taken" } : text;
  }
}

/** Of an object's row: what the changed fields were, which takes the change back. */
export function formerly<V extends object>(row: object, changed: V): V;
export function formerly(row: object, changed: Parsed): Parsed {
  return Object.fromEntries(Object.keys(changed).map((name) => [name, (row as Parsed)[name] ?? ""]));
}

/** Only what differs from what the form began with. */
export function changedOnly(form: Pick<Form, "fields" | "initial">, parsed: Parsed): Parsed {
  const before = readForm(
    form.fields.map((field) => ({ ...field, when: undefined })),
    form.initial,
  ).parsed;
  return Object.fromEntries(
    Object.entries(parsed).filter(([name, value]) => JSON.stringify(value) !== JSON.stringify(before[name])),
  );
}
