import { NativeSelect, SegmentedControl, Switch } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { useCallback, useMemo } from "react";
import { useTranslation } from "react-i18next";
import type { OsdRow } from "@/api/types";
import { choice, flag, list, text, useUrlState } from "@/app/urlState";
import { DataTable } from "@/components/DataTable";
import { Hint } from "@/components/Hint";
import { Missing } from "@/components/Missing";
import { matches, useTableState } from "@/components/tableState";
import { useCanWrite } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import { formatValue } from "@/graphs/units";
import { crushTree } from "@/maps/crushTree";
import { MapLegend } from "@/maps/MapLegend";
import { OSD_MODES, type OsdMode, osdLook, osdMapState } from "@/maps/osdLook";
import { useMapTheme } from "@/maps/theme";
import { osdColumns } from "./columns";
import { joinOsds, osdQueries, type OsdView } from "./data";
import { OsdMap } from "./OsdMap";
import { pgSwitches, pgSwitchQueries } from "./pgSwitches";
import classes from "./Osds.module.css";
import { useOsdSheets } from "./sheets";

/** `find` and `sel` are the table's; the map shows the same, and adds these. */
const SEARCH = { by: choice(OSD_MODES, "state"), group: text("host"), show: list(), pg: list(), only: flag() };

/** The map and the table of all OSDs: what one filters or selects, the other does too. */
export function Osds({ fsid, rows }: { fsid: string; rows: OsdRow[] }) {
  const { t, i18n } = useTranslation("osds");
  const format = useFormat();
  const locale = i18n.language;
  const navigate = useNavigate();
  const canWrite = useCanWrite("osd");
  const sheets = useOsdSheets(fsid);
  const theme = useMapTheme();
  const [{ by, group, show, pg, only }, set] = useUrlState(SEARCH);
  const [table, setTable] = useTableState(true);

  // The map is there without them, and says what it does not know, and why.
  const space = useQuery(osdQueries.df(fsid));
  const latencies = useQuery({ ...osdQueries.latency(fsid), enabled: by === "latency" });
  const df = space.data?.data;
  const latest = latencies.data?.data;
  const nodes = useQuery(osdQueries.crushNodes(fsid)).data?.data;
  const types = useQuery(osdQueries.crushTypes(fsid)).data?.data;
  const pgStates = useQuery(pgSwitchQueries.counts(fsid));
  const holders = useQuery({ ...pgSwitchQueries.holders(fsid, pg), enabled: pg.length > 0 });

  // Without agents, only the latency that the manager reports is known.
  const measure = latest?.measures.latency?.needs_agent ? "commit_latency" : "latency";
  const osds = useMemo(() => {
    const latency = latest && new Map(latest.ids.map((id, at) => [id, latest.measures[measure]?.values[at] ?? null]));
    return joinOsds(rows, df, latency);
  }, [rows, df, latest, measure]);
  const tree = useMemo(() => {
    const ranks = new Map(types?.map(({ id, name }) => [name, id]));
    return crushTree(nodes ?? [], (type) => ranks.get(type) ?? 0);
  }, [nodes, types]);
  const levels = tree.levels.length ? tree.levels : ["host"];
  const level = group === "none" || levels.includes(group) ? group : levels.at(-1)!;

  const words = useMemo(
    () => ({
      state: (state: ReturnType<typeof osdMapState>) => t(`state.${state}`),
      value: (mode: "fill" | "pgs" | "latency", value: number) =>
        formatValue(value, mode === "fill" ? "ratio" : mode === "pgs" ? "groups" : "seconds", locale),
      range: (from: string, to: string) => t("range", { from, to }),
      unknown: t("unknown"),
      noClass: t("noClass"),
    }),
    [t, locale],
  );
  const look = useMemo(() => osdLook(osds, by, theme, words), [osds, by, theme, words]);
  const switches = useMemo(() => pgSwitches(pgStates.data?.data ?? [], pg, theme), [pgStates.data, pg, theme]);
  const columns = useMemo(() => osdColumns(t, format, locale), [t, format, locale]);

  const { find, selected } = table;
  const chosen = useMemo(() => new Set(selected), [selected]);
  const legendKeys = useMemo(() => new Set(show), [show]);
  const holding = holders.data?.data;
  /** By the legend, and by the states of their placement groups; null: all. */
  const left = useMemo(() => {
    const serving = pg.length > 0 && holding ? new Set(holding.flatMap((row) => row.osds)) : null;
    if (legendKeys.size === 0 && !serving) return null;
    return osds.filter(
      (osd, at) =>
        (legendKeys.size === 0 || legendKeys.has(look.legend[look.entry[at]!]!.key)) &&
        (!serving || serving.has(osd.id)),
    );
  }, [osds, look, legendKeys, pg, holding]);
  /** And by the selection: what the table is given. */
  const listed = useMemo(
    () => (left ?? osds).filter((osd) => !only || chosen.size === 0 || chosen.has(String(osd.id))),
    [osds, left, only, chosen],
  );
  /** And by the table's own words: what stands out on the map; null when all do. */
  const bright = useMemo(() => {
    if (!left && !find) return null;
    const some = left ?? osds;
    return new Set((find ? some.filter((osd) => matches(osd, columns, find)) : some).map(({ id }) => id));
  }, [osds, left, find, columns]);

  const pick = useCallback(
    (id: number, more: boolean) => {
      const key = String(id);
      const had = selected.includes(key);
      if (more) setTable({ selected: had ? selected.filter((one) => one !== key) : [...selected, key] });
      else setTable({ selected: had && selected.length === 1 ? [] : [key] });
    },
    [selected, setTable],
  );
  const open = useCallback((id: number) => void navigate({ to: `/cluster/${fsid}/osds/${id}` }), [navigate, fsid]);
  const clear = useCallback(() => setTable({ selected: [] }), [setTable]);

  return (
    <div className="calamari-stack">
      <div className={classes.controls}>
        <SegmentedControl
          size="xs"
          aria-label={t("colourBy")}
          value={by}
          onChange={(value) => set({ by: value as OsdMode, show: [] })}
          data={OSD_MODES.map((mode) => ({ value: mode, label: t(`mode.${mode}`) }))}
        />
        <NativeSelect
          size="xs"
          aria-label={t("groupBy")}
          value={level}
          onChange={(event) => set({ group: event.currentTarget.value })}
          data={[
            ...levels.map((one) => ({ value: one, label: t("groupOf", { level: one }) })),
            { value: "none", label: t("noGroup") },
          ]}
        />
      </div>
      <Missing
        parts={[
          { what: t("missing.space"), query: space },
          { what: t("pgStates"), query: pg.length > 0 && holders.error ? holders : pgStates },
          ...(by === "latency" ? [{ what: t("mode.latency"), query: latencies }] : []),
        ]}
      />
      {by === "latency" && measure === "commit_latency" && <Hint>{t("commitLatency")}</Hint>}
      <MapLegend label={t("legend")} entries={look.legend} chosen={show} onChoose={(keys) => set({ show: keys })} />
      {(switches.length > 0 || pg.length > 0) && (
        <div className={classes.controls}>
          <Hint>{t("pgStates")}</Hint>
          <MapLegend label={t("pgStates")} entries={switches} chosen={pg} onChoose={(keys) => set({ pg: keys })} />
        </div>
      )}
      <OsdMap
        osds={osds}
        look={look}
        theme={theme}
        tree={tree}
        level={level === "none" ? "" : level}
        mode={by}
        words={words}
        bright={bright}
        selected={chosen}
        onPick={pick}
        onOpen={open}
        onClear={clear}
      />
      <DataTable<OsdView>
        main="osds"
        caption={t("caption")}
        columns={columns}
        rows={listed}
        rowKey={({ id }) => id}
        rowName={({ id }) => `osd.${id}`}
        onOpen={({ id }) => open(id)}
        actions={canWrite ? ({ row }) => sheets.actionsOf(row) : undefined}
        bulk={(found) => (canWrite ? sheets.bulk(found.map(({ row }) => row)) : [])}
        empty={rows.length ? t("noMatch") : t("empty")}
        toolbar={
          <Switch
            size="xs"
            label={t("onlySelected")}
            checked={only}
            onChange={(event) => set({ only: event.currentTarget.checked })}
          />
        }
      />
    </div>
  );
}
