import { useQueryClient } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import { command, create, update } from "@/api/resources";
import {
  asOptions,
  type Check,
  type Focus,
  type FormField,
  type FormValues,
  openBulk,
  openForm,
  openSheet,
  type Parsed,
} from "@/components/sheets";
import { type Caps, difference, SERVICES } from "./caps";
import { cephxQueries, type UserRow } from "./data";

const FIELDS = ["pool", "namespace", "data_pool", "vms_pool", "images_pool", "fs", "path", "subvolume_group"] as const;
const KEY_TYPES = ["aes", "aes256k"] as const;
const IN_POOL = ["pool", "namespace", "data_pool"];
/** The fields of each template, as in the server's `cephx/templates.py`. */
const TEMPLATES = {
  rbd: IN_POOL,
  rbd_read_only: IN_POOL,
  cephfs: ["fs", "path"],
  cephfs_read_only: ["fs", "path"],
  read_only: [],
  kubernetes_rbd: IN_POOL,
  kubernetes_cephfs: ["fs", "subvolume_group"],
  proxmox: IN_POOL,
  openstack_glance: ["pool", "data_pool"],
  openstack_cinder: ["pool", "data_pool", "vms_pool", "images_pool"],
  openstack_cinder_backup: ["pool", "data_pool"],
  custom: [],
} satisfies Record<string, string[]>;
type Template = keyof typeof TEMPLATES;

const capsOf = (parsed: Parsed): Caps =>
  Object.fromEntries(
    SERVICES.map((service) => [
      service,
      String(parsed[`caps.${service}`] ?? "")
        .replaceAll(/\s*\n\s*/g, " ")
        .trim(),
    ]),
  );
const isCustom = ({ template }: FormValues) => template === "custom";

export function useCephxSheets(fsid: string) {
  const { t } = useTranslation("cephx");
  const client = useQueryClient();
  return useMemo(() => {
    // Only OSD caps tend to be long; more areas would push the difference out of sight.
    const capFields = (when?: FormField["when"]): FormField[] =>
      SERVICES.map((service) => ({
        name: `caps.${service}`,
        label: t("field.cap", { service }),
        kind: service === "osd" ? "area" : "text",
        when,
      }));

    const createUser = async (returnTo?: Focus) => {
      // Only suggestions: a role may lack the right to read pools.
      const pools = await client.ensureQueryData(queries.pools(fsid)).then(
        ({ data }) => data.map(({ name }) => name ?? ""),
        () => [],
      );
      openForm({
        title: t("create.title"),
        button: t("create.button"),
        fields: [
          { name: "name", label: t("field.name"), help: t("field.nameHelp"), required: true },
          {
            name: "template",
            label: t("field.template"),
            kind: "select",
            options: (Object.keys(TEMPLATES) as Template[]).map((value) => ({ value, label: t(`template.${value}`) })),
          },
          ...FIELDS.map((name) => ({
            name,
            label: t(`field.${name}`),
            exact: true,
            required: name === "pool" || name === "fs",
            suggestions: name.endsWith("pool") ? pools : undefined,
            when: ({ template }: FormValues) => (TEMPLATES[template as Template] as string[]).includes(name),
          })),
          ...capFields(isCustom),
          {
            name: "key_type",
            label: t("column.keyType"),
            help: t("field.keyTypeHelp"),
            kind: "select",
            options: [{ value: "", label: t("field.keyTypeDefault") }, ...asOptions(KEY_TYPES)],
            advanced: true,
          },
        ],
        initial: { name: "client.", template: "rbd" },
        action: (parsed, values) =>
          create(fsid, "cephx_user", {
            ...(isCustom(values) ? { caps: capsOf(parsed) } : parsed),
            name: String(parsed["name"]),
            key_type: KEY_TYPES.find((one) => one === parsed["key_type"]),
          }),
        headline: ({ name }) => t("create.headline", { name }),
        returnTo,
      });
    };

    const edit = ({ id: name, caps }: UserRow, returnTo: Focus) =>
      openForm({
        title: t("edit.title", { name }),
        text: t("edit.text"),
        button: t("edit.button"),
        fields: capFields(),
        initial: Object.fromEntries(SERVICES.map((service) => [`caps.${service}`, caps[service] ?? ""])),
        action: (parsed) => update(fsid, "cephx_user", name, { caps: capsOf(parsed), previous_caps: caps }),
        dryRun: async ([change]) => {
          const changes = difference(caps, (change!.body as { caps: Caps }).caps);
          if (changes.length === 0) return [{ key: "same", tone: "ok", text: t("edit.same") }];
          return changes.map(({ service, grant, added }) => ({
            key: `${service} ${grant}`,
            tone: added ? "ok" : "warn",
            text: t(added ? "edit.added" : "edit.removed", { service, grant }),
          }));
        },
        headline: () => t("edit.headline", { name }),
        returnTo,
      });

    const usage = async (name: string): Promise<Check[]> => {
      const { data } = await client.fetchQuery({ ...cephxQueries.users(fsid), staleTime: 0 });
      const user = data.find(({ id }) => id === name);
      if (user?.in_use === false) return [{ key: "use", tone: "ok", text: t("check.unused") }];
      if (!user?.in_use) return [{ key: "use", tone: "unknown", text: t("check.unknown") }];
      const detail = user.sessions
        .slice(0, 10)
        .map(({ host, address }) => host || address)
        .join(", ");
      return [{ key: "use", tone: "err", text: t("check.used", { count: user.sessions.length }), detail }];
    };

    /** A change after which clients with the present key cannot connect. */
    const guarded = (
      kind: "replace" | "commit" | "remove",
      verb: "rotate" | "commit_key" | "remove",
      { id: name, supports_pending_key: pending }: UserRow,
      returnTo: Focus,
    ) => {
      const call = () =>
        verb === "rotate"
          ? command(fsid, "cephx_user", name, verb, { immediately: true })
          : command(fsid, "cephx_user", name, verb);
      openSheet({
        actions: [call()],
        title: t(`${kind}.title`, { name }),
        text: kind === "replace" && !pending ? t("replace.textWithoutPending") : t(`${kind}.text`),
        button: t(`${kind}.button`),
        danger: true,
        typed: name,
        always: kind === "remove",
        checks: () => usage(name),
        returnTo,
      });
    };

    const plain = (
      kind: "rotate" | "discard",
      verb: "rotate" | "discard_key",
      { id: name }: UserRow,
      returnTo: Focus,
    ) =>
      openSheet({
        actions: [command(fsid, "cephx_user", name, verb)],
        title: t(`${kind}.title`, { name }),
        text: t(`${kind}.text`),
        button: t(`${kind}.button`),
        returnTo,
      });

    const removeAll = (users: UserRow[], returnTo: Focus) =>
      openBulk({
        title: t("remove.many", { count: users.length }),
        text: t("remove.manyText"),
        button: t("remove.button"),
        danger: true,
        final: true,
        items: users.map(({ id, protected: reason }) => ({
          name: id,
          refusal: reason && t("remove.protected"),
          checks: () => usage(id),
          action: () => command(fsid, "cephx_user", id, "remove"),
        })),
        returnTo,
      });

    return { create: createUser, edit, guarded, plain, removeAll };
  }, [fsid, t, client]);
}
