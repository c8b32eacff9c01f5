import { NativeSelect, Switch } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { useCallback, useMemo } from "react";
import { useTranslation } from "react-i18next";
import { keys } from "@/api/keys";
import { queries } from "@/api/queries";
import { useFsid } from "@/app/links";
import { Card } from "@/components/Card";
import { DataTable } from "@/components/DataTable";
import { FilterInput } from "@/components/FilterInput";
import { LostManagerMark } from "@/components/LostManager";
import { Page } from "@/components/Page";
import { useCanWrite } from "@/components/useCan";
import { useServerList } from "@/components/useServerList";
import { useFormat } from "@/format/useFormat";
import { MapLegend } from "@/maps/MapLegend";
import { pgLook } from "@/maps/pgLook";
import { useMapTheme } from "@/maps/theme";
import { PG_COMMANDS } from "./actions";
import { pgColumns } from "./columns";
import { DamagedObjects } from "./DamagedObjects";
import { type PgCells, pgCells, pgQueries, type PgRow, wordCounts } from "./data";
import { MOST_NAMED, stateWords, useBright, useFilters, useListWords } from "./filters";
import { PgMap } from "./PgMap";
import classes from "./Pgs.module.css";
import { usePgSheets } from "./sheets";

/** The map and the table of placement groups: what one filters or selects, the other does too. */
export default function PgsPage() {
  const { t } = useTranslation("pgs");
  const fsid = useFsid();
  const [filters] = useFilters();
  const query = useQuery(pgQueries.states(fsid, filters.pool));
  const rows = query.data?.data;
  const cells = useMemo(() => rows && pgCells(rows), [rows]);
  return (
    <Page page="pgs" lead={t("lead")}>
      <div className="calamari-stack">
        <DamagedObjects fsid={fsid} />
        <Card
          title={t("card.map")}
          query={query}
          lines={8}
          summary={<LostManagerMark fsid={fsid} confirmedAt={query.data?.confirmedAt} />}
        >
          {() => cells && <MapPart fsid={fsid} cells={cells} />}
        </Card>
        <TablePart fsid={fsid} cells={cells} />
      </div>
    </Page>
  );
}

function useOpen(fsid: string) {
  const navigate = useNavigate();
  return useCallback((id: string) => void navigate({ to: `/cluster/${fsid}/pgs/${id}` }), [navigate, fsid]);
}

function MapPart({ fsid, cells }: { fsid: string; cells: PgCells }) {
  const { t } = useTranslation("pgs");
  const theme = useMapTheme();
  const [filters, set] = useFilters();
  const look = useMemo(() => pgLook(cells.states, theme, (level) => t(`level.${level}`)), [cells, theme, t]);
  const bright = useBright(fsid, filters, cells, look);
  const open = useOpen(fsid);
  const { sel } = filters;
  const pick = useCallback(
    (id: string, more: boolean) => {
      const had = sel.includes(id);
      if (more) set({ sel: had ? sel.filter((one) => one !== id) : [...sel, id] });
      else set({ sel: had && sel.length === 1 ? [] : [id] });
    },
    [sel, set],
  );
  const clear = useCallback(() => set({ sel: [] }), [set]);
  if (cells.states.length === 0) return t("empty");
  return (
    <div className="calamari-stack">
      <MapLegend label={t("legend")} entries={look.legend} chosen={filters.show} onChoose={(show) => set({ show })} />
      <PgMap
        cells={cells}
        look={look}
        theme={theme}
        bright={bright}
        selected={sel}
        onPick={pick}
        onOpen={open}
        onClear={clear}
      />
    </div>
  );
}

function TablePart({ fsid, cells }: { fsid: string; cells: PgCells | undefined }) {
  const { t } = useTranslation("pgs");
  const format = useFormat();
  const canWrite = useCanWrite("pg", "update");
  const sheets = usePgSheets(fsid);
  const [filters] = useFilters();
  const words = useListWords(filters, cells);
  const { rows, remote, query } = useServerList<PgRow>(
    [...keys.resource(fsid, "pg"), "list"],
    `/api/v2/cluster/${fsid}/pg`,
    words,
    { behind: true },
  );
  const columns = useMemo(() => pgColumns(t, format), [t, format]);
  const open = useOpen(fsid);
  return (
    <Card title={t("title")} titleHidden query={query} lines={8}>
      {() => (
        <DataTable
          main="pgs"
          caption={t("caption")}
          columns={columns}
          rows={rows}
          rowKey={({ id }) => id}
          onOpen={({ id }) => open(id)}
          // A PG without a primary accepts no command.
          actions={canWrite ? (pg) => sheets.actionsOf(pg, pg.acting_primary < 0 ? [] : PG_COMMANDS) : undefined}
          bulk={(found) => (canWrite ? sheets.bulk(found) : [])}
          remote={remote}
          empty={t("noMatch")}
          toolbar={
            <>
              <Filters fsid={fsid} cells={cells} />
              <LostManagerMark fsid={fsid} confirmedAt={query.data?.confirmedAt} />
            </>
          }
        />
      )}
    </Card>
  );
}

function Filters({ fsid, cells }: { fsid: string; cells: PgCells | undefined }) {
  const { t } = useTranslation("pgs");
  const format = useFormat();
  const [{ pool, osd, state, only, sel }, set] = useFilters();
  const nameable = sel.length <= MOST_NAMED;
  const pools = useQuery(queries.pools(fsid)).data?.data;
  const counts = useMemo(() => wordCounts(cells?.states ?? []), [cells]);
  return (
    <div className={classes.controls}>
      <NativeSelect
        size="xs"
        aria-label={t("filter.state")}
        value={state}
        onChange={(event) => set({ state: event.currentTarget.value })}
        data={[
          { value: "", label: t("filter.anyState") },
          { value: "stuck", label: t("filter.stuck") },
          ...stateWords(counts).map((word) => ({
            value: word,
            label: t("filter.word", {
              word,
              count: counts.get(word) ?? 0,
              number: format.number(counts.get(word) ?? 0),
            }),
          })),
        ]}
      />
      <NativeSelect
        size="xs"
        aria-label={t("filter.pool")}
        value={pool}
        onChange={(event) => set({ pool: event.currentTarget.value })}
        data={[
          { value: "", label: t("filter.anyPool") },
          ...(pools ?? []).map(({ id, name }) => ({ value: String(id), label: name ?? String(id) })),
        ]}
      />
      <FilterInput
        className={classes.osd}
        aria-label={t("filter.osd")}
        placeholder={t("filter.osdHint")}
        inputMode="numeric"
        value={osd}
        meant={(text) => text.replace(/^osd\./, "").trim()}
        onValue={(next) => set({ osd: next })}
      />
      <Switch
        size="xs"
        label={t("filter.onlySelected")}
        checked={only && nameable}
        disabled={!nameable}
        onChange={(event) => set({ only: event.currentTarget.checked })}
      />
    </div>
  );
}
