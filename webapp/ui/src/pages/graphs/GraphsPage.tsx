import { NativeSelect } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { useFsid } from "@/app/links";
import { text, useUrlState } from "@/app/urlState";
import { PageButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { Page } from "@/components/Page";
import { type RowAction, RowMenu } from "@/components/RowMenu";
import { useCanWrite } from "@/components/useCan";
import { GraphPanel } from "@/graphs/GraphPanel";
import { type Catalogue, graphQueries, useMarks } from "@/graphs/queries";
import { RangeBar } from "@/graphs/RangeBar";
import classes from "@/graphs/RangeBar.module.css";
import { START } from "@/graphs/range";
import { useGraphRange } from "@/graphs/useGraphRange";
import { useMapTheme } from "@/maps/theme";
import { type Board, boardQuery, chosen, objectsOf, SCOPES, scopesOf } from "./boards";
import { type Shown, useBoardSheets } from "./sheets";

/**
 * `board` is `cluster`, `osd` and the like for all graphs of a scope, or the number of a saved board.
 * What is not in the address beside it is as the board has it.
 */
const SEARCH = {
  board: text("cluster"),
  pool: text(),
  osd: text(),
  host: text(),
  mon: text(),
  mds: text(),
  from: text(),
  until: text(),
  compare: text(),
};
const AS_SAVED = { pool: "", osd: "", host: "", mon: "", mds: "", from: "", until: "", compare: "" };
const NO_BOARDS: Board[] = [];

export default function GraphsPage() {
  const { t } = useTranslation("graphs");
  const fsid = useFsid();
  const query = useQuery(graphQueries.catalogue(fsid));
  const [{ board }] = useUrlState(SEARCH);
  const boards = useQuery(boardQuery());
  const list = boards.data?.data ?? NO_BOARDS;
  const saved = list.find(({ id }) => String(id) === board);
  // Rather nothing than other graphs, until it is known what the board shows.
  const awaited = /^\d+$/.test(board) && !saved && (boards.isFetching || boards.error !== null);
  return (
    <Page page="graphs" lead={t("lead")}>
      {query.data && !awaited ? (
        <BoardView fsid={fsid} catalogue={query.data.data} boards={list} saved={saved} />
      ) : (
        <Card<unknown> title={t("title")} query={query.data ? boards : query} lines={10} titleHidden>
          {() => null}
        </Card>
      )}
    </Page>
  );
}

interface Props {
  fsid: string;
  catalogue: Catalogue;
  boards: readonly Board[];
  /** The one that is shown, if it is none of the built-in ones. */
  saved: Board | undefined;
}

function BoardView({ fsid, catalogue, boards, saved }: Props) {
  const { t } = useTranslation("graphs");
  const theme = useMapTheme();
  const canWrite = useCanWrite("metrics", "create");
  const range = useGraphRange({ from: saved?.from ?? START.from, until: saved?.until ?? START.until }, saved?.compare);
  const marks = useMarks(fsid, range.range, range.marks);
  const [{ board, ...variables }, set] = useUrlState(SEARCH);
  const sheets = useBoardSheets();

  const shown = useMemo(() => {
    if (!saved) {
      const scope = SCOPES.find((one) => one === board) ?? "cluster";
      return catalogue.graphs
        .filter((graph) => graph.scope === scope)
        .map((graph) => ({ graph, object: null as string | null }));
    }
    return saved.graphs.flatMap(({ graph: id, object }) => {
      const graph = catalogue.graphs.find((one) => one.id === id);
      return graph ? [{ graph, object: object ?? null }] : [];
    });
  }, [saved, board, catalogue]);

  const scopes = useMemo(
    () => scopesOf(shown.filter(({ object }) => object === null).map(({ graph }) => graph)),
    [shown],
  );
  const choices = useMemo(
    () => Object.fromEntries(SCOPES.map((scope) => [scope, objectsOf(catalogue, scope)])),
    [catalogue],
  );
  const objectOf = (scope: string) =>
    chosen(choices[scope] ?? [], variables[scope as "osd"] || saved?.variables[scope]);

  const graphs = shown.map(({ graph, object }) => ({ graph: graph.id, object }));
  // A range goes along from one to the next, unless one of them has its own.
  const select = (value: string) =>
    set({ board: value, ...(saved || boards.some(({ id }) => String(id) === value) ? AS_SAVED : {}) });
  const now: Shown = {
    from: range.range.from,
    until: range.range.until,
    compare: range.compare,
    variables: Object.fromEntries(
      scopes.flatMap((scope) => (objectOf(scope)?.value ? [[scope, objectOf(scope)!.value]] : [])),
    ),
  };
  const boardActions: RowAction[] = saved?.mine
    ? [
        { key: "change", label: t("board.change"), icon: "edit", run: (from) => sheets.change(saved, catalogue, from) },
        { key: "update", label: t("board.update"), run: (from) => sheets.update(saved, now, from) },
        {
          key: "delete",
          label: t("board.delete"),
          icon: "trash",
          danger: true,
          run: (from) => sheets.remove(saved, from, () => select("cluster")),
        },
      ]
    : [];

  return (
    <div className="calamari-stack">
      <div className={classes.bar}>
        <NativeSelect
          size="xs"
          aria-label={t("board.label")}
          value={saved ? board : (SCOPES.find((one) => one === board) ?? "cluster")}
          onChange={(event) => select(event.currentTarget.value)}
          data={[
            { group: t("board.all"), items: SCOPES.map((scope) => ({ value: scope, label: t(`scope.${scope}`) })) },
            {
              group: t("board.saved"),
              items: boards.map(({ id, name, mine, owner }) => ({
                value: String(id),
                label: mine ? name : t("board.of", { name, owner }),
              })),
            },
          ]}
        />
        {scopes.map((scope) => (
          <NativeSelect
            key={scope}
            size="xs"
            aria-label={t(`scope.${scope}`)}
            value={objectOf(scope)?.value ?? ""}
            onChange={(event) => set({ [scope]: event.currentTarget.value })}
            data={choices[scope] ?? []}
          />
        ))}
        {canWrite && (
          <PageButton run={(from) => sheets.save(graphs, now, catalogue, from, select)}>{t("board.save")}</PageButton>
        )}
        {saved && boardActions.length > 0 && <RowMenu name={saved.name} actions={boardActions} />}
      </div>
      <RangeBar range={range} />
      <div className={classes.wall}>
        {shown.map(({ graph, object }, at) => {
          const needs = (scopes as readonly string[]).includes(graph.scope);
          const here = object === null ? (needs ? objectOf(graph.scope) : undefined) : { value: object, label: object };
          if (object === null && needs && !here) return null;
          return (
            <GraphPanel
              // oxlint-disable-next-line react/no-array-index-key -- a board may show a graph twice
              key={`${graph.id} ${object} ${at}`}
              fsid={fsid}
              graph={graph}
              object={here?.value ?? null}
              objectName={here?.label}
              range={range}
              marks={marks}
              theme={theme}
              sync="wall"
            />
          );
        })}
      </div>
      {shown.length > 0 && scopes.some((scope) => !objectOf(scope)) && <p className="calamari-quiet">{t("nothing")}</p>}
    </div>
  );
}
