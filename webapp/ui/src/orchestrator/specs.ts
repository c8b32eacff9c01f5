/** Converts between form values and `ceph orch` service specs. */

import { readForm } from "@/components/forms";
import type { FormField, FormValues, Parsed } from "@/components/sheets";

export type Members = Record<string, unknown>;

/** A spec's default values. */
const USUAL: Members = {
  filter_logic: "AND",
  objectstore: "bluestore",
  unmanaged: false,
  encrypted: false,
  ssl: false,
};
/** OSDs belong to a placement that is written out. */
const EVERYWHERE = "*";
/** Of a disk: members of `data_devices`. */
const FILTERS = ["rotational", "size", "model", "vendor", "limit"] as const;
const ROTATES: Record<string, boolean> = { hdd: true, ssd: false };

/** Members that are not of the placement, of the disks, or of the form itself are options of the type. */
const KNOWN = new Set([
  "where",
  "disks",
  "rotational",
  "size",
  "model",
  "vendor",
  "limit",
  "db",
  "label",
  "hosts",
  "host_pattern",
  "count",
]);

export function specOf(parsed: Parsed): Members {
  const { label, hosts, count, where } = parsed;
  const isOsd = parsed.service_type === "osd";
  const placement = filled({
    label,
    hosts,
    host_pattern: isOsd && where === "any" ? EVERYWHERE : parsed.host_pattern,
    count,
  });
  // A switch that is off is omitted.
  const options = Object.entries(parsed).filter(([name, value]) => !KNOWN.has(name) && value !== false);
  return filled({ ...Object.fromEntries(options), placement, ...(isOsd ? disksOf(parsed) : {}) });
}

function disksOf({ disks, db, rotational, size, model, vendor, limit }: Parsed): Members {
  const data = disks === "all" ? { all: true } : { rotational: ROTATES[String(rotational)], size, model, vendor };
  return { data_devices: filled({ ...data, limit }), db_devices: db === "ssd" ? { rotational: false } : undefined };
}

/** The form values for a spec, without what the form cannot express (see `fitsForm`). */
export function valuesOf(spec: Members): FormValues {
  const { placement, data_devices: data, db_devices: db, ...rest } = tidy(spec);
  const { label = "", hosts = [], host_pattern: pattern = "", count = "" } = (placement ?? {}) as Members;
  const filter = (data ?? {}) as Members;
  const text = (value: unknown) =>
    Array.isArray(value) ? value.join(" ") : typeof value === "boolean" ? value : String(value ?? "");
  return {
    ...Object.fromEntries(Object.entries(rest).map(([name, value]) => [name, text(value)])),
    where: label
      ? "label"
      : (hosts as unknown[]).length > 0
        ? "hosts"
        : !pattern || (rest.service_type === "osd" && pattern === EVERYWHERE)
          ? "any"
          : "pattern",
    label: text(label),
    hosts: text(hosts),
    host_pattern: text(pattern),
    count: text(count),
    disks: filter.all ? "all" : "filter",
    ...Object.fromEntries(FILTERS.map((name) => [name, text(filter[name])])),
    rotational: filter.rotational === undefined ? "" : filter.rotational ? "hdd" : "ssd",
    db: db ? "ssd" : "",
  };
}

/** Whether the form can express the whole spec; otherwise it is edited as text. */
export function fitsForm(spec: Members, fields: FormField[], fixed: Members): boolean {
  const { parsed, faults } = readForm(fields, valuesOf(spec));
  return (
    Object.keys(faults).length === 0 && inOrder(tidy(specOf({ ...parsed, ...fixed } as Parsed))) === inOrder(tidy(spec))
  );
}

/** Without default values, and with the members of its `spec` flattened. */
function tidy({ spec, service_name: _derived, ...rest }: Members): Members {
  const all = { ...rest, ...((spec ?? {}) as Members) };
  return filled(Object.fromEntries(Object.entries(all).filter(([name, value]) => USUAL[name] !== value)));
}

function filled(members: Members): Members {
  return Object.fromEntries(Object.entries(members).filter(([, value]) => !isEmpty(value)));
}

function isEmpty(value: unknown): boolean {
  return (
    value === undefined ||
    value === null ||
    value === "" ||
    (typeof value === "object" && Object.keys(value).length === 0)
  );
}

function inOrder(value: unknown): string {
  return JSON.stringify(value, (_, one: unknown) =>
    typeof one === "object" && one !== null && !Array.isArray(one)
      ? Object.fromEntries(Object.entries(one).toSorted(([a], [b]) => (a < b ? -1 : 1)))
      : one,
  );
}
