import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { type Focus, type FormField, type FormValues, openForm, openSheet } from "@/components/sheets";
import type { Catalogue } from "@/graphs/queries";
import { useGraphWords } from "@/graphs/words";
import { type Board, type BoardGraph, type BoardInput, changeBoard, createBoard, deleteBoard, SCOPES } from "./boards";

/** What is shown now, besides the graphs. */
export type Shown = Pick<BoardInput, "from" | "until" | "compare" | "variables">;

export function useBoardSheets() {
  const { t } = useTranslation("graphs");
  const { title } = useGraphWords();
  return useMemo(() => {
    const fields = (catalogue: Catalogue): FormField[] => [
      { name: "name", label: t("board.name"), required: true },
      { name: "shared", label: t("board.shared"), help: t("board.sharedHelp"), kind: "switch" },
      {
        name: "graphs",
        label: t("board.graphs"),
        kind: "checks",
        options: SCOPES.flatMap((scope) =>
          catalogue.graphs
            .filter((graph) => graph.scope === scope)
            .map((graph) => ({ value: graph.id, label: title(graph), group: t(`scope.${scope}`) })),
        ),
      },
      { name: "fixed", label: t("board.fixed"), help: t("board.fixedHelp"), kind: "area", advanced: true },
    ];
    return {
      save: (
        graphs: BoardInput["graphs"],
        shown: Shown,
        catalogue: Catalogue,
        returnTo: Focus,
        onSaved: (id: string) => void,
      ) =>
        openForm({
          title: t("board.saveTitle"),
          text: t("board.saveText"),
          button: t("board.save"),
          fields: fields(catalogue),
          initial: { name: "", shared: false, ...writeGraphs(graphs) },
          action: ({ name, shared }, values) =>
            createBoard({ ...shown, name: String(name), shared: shared === true, graphs: readGraphs(values) }),
          headline: ({ name }) => t("board.saveHeadline", { name: String(name) }),
          onSent: ([outcome]) => {
            const made = outcome?.data as { id?: number } | undefined;
            if (made?.id !== undefined) onSaved(String(made.id));
          },
          returnTo,
        }),

      update: (board: Board, shown: Shown, returnTo: Focus) =>
        openSheet({
          actions: [changeBoard(board.id, shown)],
          title: t("board.updateTitle", { name: board.name }),
          text: t("board.updateText"),
          button: t("board.update"),
          returnTo,
        }),

      change: (board: Board, catalogue: Catalogue, returnTo: Focus) =>
        openForm({
          title: t("board.changeTitle", { name: board.name }),
          button: t("board.changeButton"),
          fields: fields(catalogue),
          initial: { name: board.name, shared: board.shared, ...writeGraphs(board.graphs) },
          changesOnly: true,
          action: ({ graphs, fixed, ...rest }, values) =>
            changeBoard(board.id, {
              ...rest,
              ...(graphs || fixed !== undefined ? { graphs: readGraphs(values) } : {}),
            }),
          headline: () => t("board.changeHeadline", { name: board.name }),
          returnTo,
        }),

      remove: (board: Board, returnTo: Focus, onSent: () => void) =>
        openSheet({
          actions: [deleteBoard(board.id)],
          title: t("board.deleteTitle", { name: board.name }),
          text: t("board.deleteText"),
          button: t("board.delete"),
          danger: true,
          onSent,
          returnTo,
        }),
    };
  }, [t, title]);
}

/** Graphs of what is chosen above them, and those that always show one object: a line each, behind the graph's id. */
export function writeGraphs(graphs: readonly BoardGraph[]): { graphs: string; fixed: string } {
  return {
    graphs: graphs.flatMap(({ graph, object }) => (object ? [] : [graph])).join(" "),
    fixed: graphs.flatMap(({ graph, object }) => (object ? [`${graph} ${object}`] : [])).join("\n"),
  };
}

export function readGraphs({ graphs = "", fixed = "" }: FormValues): BoardInput["graphs"] {
  const lines = String(fixed)
    .split("\n")
    .map((line) => line.trim().split(/\s+/, 2));
  return [
    ...String(graphs)
      .split(" ")
      .filter(Boolean)
      .map((graph) => ({ graph, object: null })),
    ...lines.flatMap(([graph, object]) => (graph ? [{ graph, object: object ?? null }] : [])),
  ];
}
