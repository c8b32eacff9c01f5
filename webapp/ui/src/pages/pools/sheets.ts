import { type QueryClient, useQueryClient } from "@tanstack/react-query";
import type { TFunction } from "i18next";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { api } from "@/api/client";
import { command, create, type Creation, remove, type Update, update } from "@/api/resources";
import type { PoolRow } from "@/api/types";
import { formerly } from "@/components/forms";
import { type Check, closeSheet, type Focus, openForm, openSheet } from "@/components/sheets";
import { usedByChecks } from "@/components/usedBy";
import { formatBytes, writeBytes } from "@/format/bytes";
import { deleteSnapshot, takeSnapshot } from "./actions";
import { poolQueries, type SnapshotRow } from "./data";
import { createFields, EDITED, editFields, profileFields, quotaFields } from "./fields";

type Pool = Pick<PoolRow, "id" | "name">;

export function usePoolSheets(fsid: string) {
  const { t, i18n } = useTranslation("pools");
  const client = useQueryClient();
  return useMemo(() => {
    const named = (pool: Pool) => ({ id: pool.id ?? 0, name: pool.name ?? "" });
    const undoOf = (pool: PoolRow) => (changed: Update<"pool">) =>
      // Once allowed, they stay.
      changed.allow_ec_overwrites || changed.allow_ec_optimizations
        ? undefined
        : {
            headline: t("undoHeadline", { pool: pool.name ?? "" }),
            action: update(fsid, "pool", pool.id ?? 0, formerly(pool, changed)),
          };
    return {
      create: async (returnTo: Focus = null) => {
        const [rules, profiles] = await choices(client, fsid);
        openForm<Creation<"pool">>({
          title: t("createTitle"),
          button: t("createButton"),
          fields: createFields(t, rules, profiles),
          initial: {
            name: "",
            type: "replicated",
            pg_num: "32",
            size: "",
            min_size: "",
            erasure_code_profile: "",
            crush_rule: "",
            applications: "",
            quota_max_bytes: "",
            pg_autoscale_mode: "",
          },
          action: (parsed) =>
            create(fsid, "pool", {
              ...parsed,
              applications: parsed.applications?.length ? parsed.applications : undefined,
            }),
          headline: ({ name }) => t("createHeadline", { pool: String(name) }),
          returnTo,
        });
      },

      edit: async (pool: PoolRow, returnTo: Focus = null) => {
        const [rules] = await choices(client, fsid);
        const { name } = named(pool);
        openForm<Update<"pool">>({
          title: t("editTitle", { pool: name }),
          text: t("editText"),
          button: t("editButton"),
          fields: editFields(t, pool, rules),
          initial: Object.fromEntries(EDITED.map((field) => [field, shown(pool, field)])),
          changesOnly: true,
          action: (parsed) => update(fsid, "pool", pool.id ?? 0, parsed),
          headline: () => t("editHeadline", { pool: name }),
          undo: undoOf(pool),
          returnTo,
        });
      },

      quota: (pool: PoolRow, returnTo: Focus = null) => {
        const { name } = named(pool);
        openForm<Update<"pool">>({
          title: t("quotaTitle", { pool: name }),
          button: t("editButton"),
          fields: quotaFields(t),
          initial: {
            quota_max_bytes: writeBytes(pool.quota_max_bytes),
            quota_max_objects: String(pool.quota_max_objects),
          },
          changesOnly: true,
          action: (parsed) => update(fsid, "pool", pool.id ?? 0, parsed),
          headline: () => t("quotaHeadline", { pool: name }),
          undo: undoOf(pool),
          returnTo,
        });
      },

      remove: (pool: Pool & Partial<PoolRow>, returnTo: Focus = null, onSent?: () => void) => {
        const { id, name } = named(pool);
        openSheet({
          actions: [command(fsid, "pool", id, "remove")],
          title: t("deleteTitle", { pool: name }),
          text: t("deleteText"),
          button: t("deleteButton"),
          danger: true,
          typed: name,
          checks: deletionChecks(fsid, pool, t, i18n.language),
          alternatives: pool.nodelete
            ? []
            : [
                {
                  label: t("lock"),
                  help: t("lockHelp"),
                  run: () => {
                    closeSheet();
                    openSheet({
                      title: t("lockHeadline", { pool: name }),
                      text: t("lockHelp"),
                      button: t("lock"),
                      actions: [update(fsid, "pool", id, { nodelete: true })],
                      undo: {
                        headline: t("editHeadline", { pool: name }),
                        action: update(fsid, "pool", id, { nodelete: false }),
                      },
                      returnTo,
                    });
                  },
                },
              ],
          onSent,
          returnTo,
        });
      },

      snapshot: (pool: PoolRow, returnTo: Focus = null) => {
        const { name } = named(pool);
        openForm<{ name: string }>({
          title: t("snapshotTitle", { pool: name }),
          button: t("snapshotButton"),
          fields: [{ name: "name", label: t("snapshotName"), required: true }],
          initial: { name: "" },
          action: (parsed) => takeSnapshot(fsid, pool.id ?? 0, parsed),
          headline: (parsed) => t("snapshotHeadline", { pool: name, name: String(parsed.name) }),
          returnTo,
        });
      },

      removeSnapshot: (snapshot: SnapshotRow, returnTo: Focus = null) =>
        openSheet({
          actions: [deleteSnapshot(fsid, snapshot)],
          title: t("snapshotDeleteTitle", { name: snapshot.name }),
          text: t("snapshotDeleteText"),
          button: t("snapshotDelete"),
          danger: true,
          returnTo,
        }),

      createProfile: (returnTo: Focus = null) =>
        openForm<Creation<"erasure_profile">>({
          title: t("profile.createTitle"),
          button: t("createButton"),
          fields: profileFields(t),
          initial: {
            name: "",
            plugin: "",
            k: "2",
            m: "1",
            l: "",
            c: "",
            d: "",
            technique: "",
            crush_failure_domain: "host",
            crush_device_class: "",
            crush_root: "",
          },
          action: (parsed) => create(fsid, "erasure_profile", parsed),
          headline: ({ name }) => t("profile.headline", { name: String(name) }),
          returnTo,
        }),

      removeProfile: (name: string, returnTo: Focus = null) =>
        openSheet({
          actions: [remove(fsid, "erasure_profile", name)],
          title: t("profile.deleteTitle", { name }),
          text: t("profile.deleteText"),
          button: t("remove"),
          headline: t("profile.deleteHeadline", { name }),
          danger: true,
          returnTo,
        }),
    };
  }, [fsid, t, i18n.language, client]);
}

/** Names to choose from. A form without them is better than none. */
async function choices(client: QueryClient, fsid: string): Promise<[string[], string[]]> {
  const names = async (query: Promise<{ data: { name: string }[] }>) => {
    try {
      return (await query).data.map(({ name }) => name);
    } catch {
      return [];
    }
  };
  return Promise.all([
    names(client.ensureQueryData(poolQueries.rules(fsid))),
    names(client.ensureQueryData(poolQueries.profiles(fsid))),
  ]);
}

function shown(pool: PoolRow, field: string): string | boolean {
  const value = (pool as Record<string, unknown>)[field];
  if (typeof value === "boolean") return value;
  if (Array.isArray(value)) return value.join(" ");
  return value === null || value === undefined ? "" : String(value);
}

/** What goes with the pool, and whether the monitors allow it at all. */
function deletionChecks(fsid: string, pool: Pool & Partial<PoolRow>, t: TFunction<"pools">, locale: string) {
  return async (signal: AbortSignal): Promise<Check[]> => {
    const path = { fsid };
    const [users, df, allowed] = await Promise.all([
      api.GET("/api/v2/cluster/{fsid}/pool/{id}/deletion", { params: { path: { fsid, id: String(pool.id) } }, signal }),
      api.GET("/api/v2/cluster/{fsid}/df", { params: { path }, signal }).catch(() => null),
      api
        .GET("/api/v2/cluster/{fsid}/config/{id}", { params: { path: { fsid, id: "mon_allow_pool_delete" } }, signal })
        .catch(() => null),
    ]);
    const stats = df?.data?.pools.find(({ id }) => id === pool.id)?.stats;
    const confirm = users.data!.confirm ?? undefined;
    const checks: Check[] = [];
    // The statistics lag behind, so the server may know of objects that they do not count yet.
    if (!stats || (confirm && stats.objects === 0))
      checks.push({ key: "data", tone: "unknown", text: t("check.unknown"), confirm });
    else if (stats.objects === 0) checks.push({ key: "data", tone: "ok", text: t("check.empty") });
    else {
      const bytes = formatBytes(stats.stored, locale);
      checks.push({ key: "data", tone: "err", text: t("check.objects", { count: stats.objects, bytes }), confirm });
    }
    checks.push(...(await usedByChecks(users.data!)));
    if (pool.applications?.length) {
      checks.push({
        key: "applications",
        tone: "warn",
        text: t("check.applications", { names: pool.applications.join(", ") }),
      });
    }
    if (allowed?.data && String(allowed.data.value) === "false") {
      checks.push({ key: "allowed", tone: "err", text: t("check.forbidden") });
    }
    return checks;
  };
}
