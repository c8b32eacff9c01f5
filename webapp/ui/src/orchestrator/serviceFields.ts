import type { TFunction } from "i18next";
import type { FormField, FormValues } from "@/components/sheets";
import { type DaemonType, type HostRow, labelsOf } from "./data";

/** What the fields offer to choose from. */
export interface Choices {
  types: readonly DaemonType[];
  hosts: readonly HostRow[];
  /** Services that there are: of some types there can be one only. */
  taken: ReadonlySet<string>;
}

const isOsd = ({ service_type: type }: FormValues) => type === "osd";
const placed = (where: string) => (values: FormValues) => values.where === where;
const filtered = (values: FormValues) => isOsd(values) && values.disks === "filter";

/** The form fields of a service spec; `type` is that of an existing service, whose type and name are fixed. */
export function serviceFields(
  { types, hosts, taken }: Choices,
  t: TFunction<"orchestrator">,
  type?: string,
): FormField[] {
  const named = new Set(
    types
      .filter((one) => one.needs_service_id)
      .map(({ id }) => id)
      .concat("osd"),
  );
  const labels = [...new Set(hosts.flatMap(labelsOf))];
  const options = (names: readonly string[], of: "where" | "disks" | "rotational" | "db") =>
    names.map((value) => ({ value, label: t(`service.${of}.${value || "none"}` as "service.where.any") }));
  const creating: FormField[] = [
    {
      name: "service_type",
      label: t("service.field.type"),
      kind: "select",
      options: types
        .filter(({ id }) => named.has(id) || !taken.has(id))
        .map(({ id }) => ({ value: id, label: t(`service.type.${id}` as "service.type.mds", { defaultValue: id }) })),
    },
    {
      name: "service_id",
      label: t("service.field.name"),
      help: t("service.field.nameHelp"),
      required: true,
      when: ({ service_type: chosen }) => named.has(String(chosen)),
    },
  ];
  return [
    ...(type === undefined ? creating : []),
    {
      name: "where",
      label: t("service.field.where"),
      kind: "select",
      options: options(["any", "label", "hosts", "pattern"], "where"),
    },
    { name: "label", label: t("service.field.label"), required: true, suggestions: labels, when: placed("label") },
    {
      name: "host_pattern",
      label: t("service.field.pattern"),
      required: true,
      placeholder: "data[1-9]",
      when: placed("pattern"),
    },
    {
      name: "hosts",
      label: t("service.field.hosts"),
      kind: "checks",
      options: hosts.map(({ name }) => ({ value: name, label: name })),
      when: placed("hosts"),
    },
    {
      name: "count",
      label: t("service.field.count"),
      help: t("service.field.countHelp"),
      kind: "integer",
      when: (values) => !isOsd(values),
    },
    {
      name: "disks",
      label: t("service.field.disks"),
      help: t("service.field.disksHelp"),
      kind: "select",
      options: options(["all", "filter"], "disks"),
      when: isOsd,
    },
    {
      name: "rotational",
      label: t("service.field.rotational"),
      kind: "select",
      options: options(["", "hdd", "ssd"], "rotational"),
      when: filtered,
    },
    {
      name: "size",
      label: t("service.field.size"),
      help: t("service.field.sizeHelp"),
      placeholder: "1T:",
      when: filtered,
    },
    { name: "model", label: t("service.field.model"), when: filtered },
    { name: "vendor", label: t("service.field.vendor"), when: filtered },
    { name: "limit", label: t("service.field.limit"), kind: "integer", when: isOsd, advanced: true },
    {
      name: "db",
      label: t("service.field.db"),
      help: t("service.field.dbHelp"),
      kind: "select",
      options: options(["", "ssd"], "db"),
      when: isOsd,
      advanced: true,
    },
    {
      name: "encrypted",
      label: t("disk.encrypted"),
      help: t("disk.encryptedHelp"),
      kind: "switch",
      when: isOsd,
      advanced: true,
    },
    ...types.flatMap((one) =>
      one.options.map(({ name, kind, help }): FormField => ({
        name,
        label: name,
        help,
        kind,
        advanced: true,
        when: ({ service_type: chosen }) => (type ?? chosen) === one.id,
      })),
    ),
    {
      name: "unmanaged",
      label: t("service.field.unmanaged"),
      help: t("service.field.unmanagedHelp"),
      kind: "switch",
      advanced: true,
    },
  ];
}
