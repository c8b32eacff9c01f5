import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { command, remove } from "@/api/resources";
import { asOptions, type Focus, openForm, openSheet } from "@/components/sheets";
import type { CrushBucket, CrushTree } from "@/maps/crushTree";
import { createBucket, moveOsd } from "./actions";
import { commonWeight, type TreeRow } from "./data";

export function useCrushSheets(fsid: string) {
  const { t } = useTranslation("crush");
  return useMemo(() => {
    const moveInto = (row: TreeRow, target: CrushBucket | undefined) =>
      command(fsid, "crush_node", row.id, "move", {
        to: { type: target?.bucket_type ?? "", name: target?.name ?? "" },
      });
    const reweighted = (row: TreeRow, weight: number) => command(fsid, "crush_node", row.id, "reweight", { weight });
    const renamed = (row: TreeRow, name: string) => command(fsid, "crush_node", row.id, "rename", { name });
    /** The form field for a row's new parent; it starts with the current one. */
    const whereTo = (row: TreeRow, tree: CrushTree, targets: readonly CrushBucket[]) => ({
      fields: [
        {
          name: "to",
          label: t("move.to"),
          kind: "select" as const,
          options: targets.map(({ id, name, bucket_type: type }) => ({
            value: String(id),
            label: t("typed", { type, name }),
          })),
        },
      ],
      initial: { to: String(tree.parents.get(row.id) ?? targets[0]?.id ?? "") },
      edits: tree.parents.has(row.id),
    });
    return {
      move: (row: TreeRow, tree: CrushTree, returnTo: Focus) => {
        const targets = [...tree.buckets.values()].filter(({ id }) => id !== row.id);
        openForm({
          title: t("move.title", { name: row.name }),
          text: t("move.text"),
          button: t("move.button"),
          ...whereTo(row, tree, targets),
          action: ({ to }) => moveInto(row, tree.buckets.get(Number(to))),
          headline: () => t("move.headline", { name: row.name }),
          undo: () => {
            const former = tree.buckets.get(tree.parents.get(row.id) ?? 0);
            return former && { headline: t("move.undoHeadline", { name: row.name }), action: moveInto(row, former) };
          },
          moves: fsid,
          typed: row.name,
          returnTo,
        });
      },
      /** Into another bucket, which gets it beside what it holds. */
      moveOsd: (row: TreeRow, tree: CrushTree, returnTo: Focus) => {
        const targets = [...tree.buckets.values()];
        openForm({
          title: t("move.title", { name: row.name }),
          text: t("moveOsd.text"),
          button: t("move.button"),
          ...whereTo(row, tree, targets),
          action: ({ to }) => moveOsd(fsid, row.id, tree.buckets.get(Number(to))!),
          headline: () => t("move.headline", { name: row.name }),
          undo: () => {
            const former = tree.buckets.get(tree.parents.get(row.id) ?? 0);
            return (
              former && { headline: t("move.undoHeadline", { name: row.name }), action: moveOsd(fsid, row.id, former) }
            );
          },
          moves: fsid,
          typed: row.name,
          returnTo,
        });
      },
      reweight: (row: TreeRow, tree: CrushTree, returnTo: Focus) =>
        openForm<{ weight: number }>({
          title: t("reweight.title", { name: row.name }),
          text: t("reweight.text"),
          button: t("reweight.button"),
          fields: [
            { name: "weight", label: t("reweight.weight"), help: t("reweight.help"), kind: "number", required: true },
          ],
          initial: { weight: row.osds ? String(Number((row.weight / row.osds).toFixed(5))) : "" },
          action: ({ weight }) => reweighted(row, weight),
          headline: () => t("reweight.headline", { name: row.name }),
          undo: () => {
            const former = commonWeight(tree, row.id);
            return former === null
              ? undefined
              : { headline: t("reweight.undoHeadline", { name: row.name }), action: reweighted(row, former) };
          },
          moves: fsid,
          typed: row.name,
          returnTo,
        }),
      rename: (row: TreeRow, returnTo: Focus) =>
        openForm({
          title: t("rename.title", { name: row.name }),
          button: t("rename.button"),
          fields: [{ name: "name", label: t("column.name"), required: true }],
          initial: { name: row.name },
          edits: true,
          action: ({ name }) => renamed(row, String(name)),
          headline: () => t("rename.headline", { name: row.name }),
          undo: ({ name }) => ({
            headline: t("rename.headline", { name: String(name) }),
            action: renamed(row, row.name),
          }),
          returnTo,
        }),
      create: (tree: CrushTree, types: string[], returnTo: Focus) =>
        openForm({
          title: t("create.title"),
          button: t("create.button"),
          fields: [
            { name: "name", label: t("column.name"), required: true },
            { name: "bucket_type", label: t("column.type"), kind: "select", options: asOptions(types) },
            {
              name: "parent",
              label: t("create.parent"),
              kind: "select",
              options: [
                { value: "", label: t("create.root") },
                ...[...tree.buckets.values()].map(({ id, name }) => ({ value: String(id), label: name })),
              ],
            },
          ],
          initial: { name: "", bucket_type: types[0] ?? "", parent: "" },
          action: ({ name, bucket_type: type, parent }) =>
            createBucket(fsid, { name: String(name), type: String(type) }, tree.buckets.get(Number(parent))),
          headline: ({ name }) => t("create.headline", { name: String(name) }),
          returnTo,
        }),
      remove: (row: TreeRow, returnTo: Focus) =>
        openSheet({
          actions: [remove(fsid, "crush_node", row.id)],
          title: t("remove.title", { name: row.name }),
          text: t("remove.text"),
          button: t("remove.button"),
          danger: true,
          returnTo,
        }),
    };
  }, [fsid, t]);
}
