import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { useCallback, useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import type { OsdRow } from "@/api/types";
import { PageLink } from "@/app/links";
import { pageHref, pageNamed } from "@/app/pages";
import { Card } from "@/components/Card";
import { useFormat } from "@/format/useFormat";
import { CellMap } from "@/maps/CellMap";
import { hexLayout } from "@/maps/hexLayout";
import { Swatch } from "@/maps/MapLegend";
import { osdLook, osdMapState, type OsdWords } from "@/maps/osdLook";
import { useMapTheme } from "@/maps/theme";
import type { Size } from "@/maps/view";
import classes from "./Overview.module.css";

/** All OSDs by host, by state; their page has everything else. */
export default function OsdMapCard({ fsid }: { fsid: string }) {
  const { t } = useTranslation(["overview", "maps"]);
  const query = useQuery(queries.osds(fsid));
  return (
    <Card title={t("osds.map")} query={query} lines={6} actions={<PageLink page="osds">{t("osds.all")}</PageLink>}>
      {(rows) => <HostMap fsid={fsid} rows={rows} />}
    </Card>
  );
}

function HostMap({ fsid, rows }: { fsid: string; rows: OsdRow[] }) {
  const { t } = useTranslation("overview");
  const format = useFormat();
  const navigate = useNavigate();
  const theme = useMapTheme();
  const [size, setSize] = useState<Size | null>(null);
  const words = useMemo<OsdWords>(
    () => ({
      state: (state) => t(`osds.state.${state}`),
      value: (_, value) => format.number(value),
      range: (from, to) => `${from}–${to}`,
      unknown: "",
      noClass: "",
    }),
    [t, format],
  );

  const { groups, order } = useMemo(() => {
    const hosts = new Map<string, OsdRow[]>();
    for (const row of rows) {
      const host = row.server ?? "";
      const there = hosts.get(host);
      if (there) there.push(row);
      else hosts.set(host, [row]);
    }
    const known = [...hosts].toSorted(([a], [b]) => a.localeCompare(b, undefined, { numeric: true }));
    return {
      groups: known.map(([host, osds]) => ({ key: host, label: host.split(".")[0] ?? "", count: osds.length })),
      order: known.flatMap(([, osds]) => osds.toSorted((a, b) => a.id - b.id)),
    };
  }, [rows]);
  const shape = groups.map(({ key, count }) => `${key} ${count}`).join();
  // oxlint-disable-next-line react-hooks/exhaustive-deps, react/memo-dependencies -- only another shape needs another layout
  const scene = useMemo(() => size && hexLayout(groups, size.width / size.height), [shape, size]);
  const look = useMemo(
    () =>
      osdLook(
        order.map((osd) => ({
          id: osd.id,
          up: osd.up,
          in: osd.in,
          destroyed: osd.destroyed ?? false,
          fill: null,
          pgs: null,
          latency: null,
          deviceClass: null,
        })),
        "state",
        theme,
        words,
      ),
    [order, theme, words],
  );
  const describe = useCallback(
    (cell: number) => {
      const osd = order[cell];
      if (!osd) return "";
      const state = words.state(osdMapState({ up: osd.up, in: osd.in, destroyed: osd.destroyed ?? false }));
      return t("osds.cell", { osd: `osd.${osd.id}`, host: osd.server ?? "", state });
    },
    [order, words, t],
  );
  const text = useCallback((cell: number) => String(order[cell]?.id ?? ""), [order]);
  const open = (cell: number) => {
    const page = pageNamed("osds");
    const to = page && order[cell] && pageHref(page, fsid, String(order[cell].id));
    if (to) void navigate({ to });
  };

  if (rows.length === 0) return <p className={classes.nothing}>{t("osds.empty")}</p>;
  return (
    <>
      <CellMap
        scene={scene}
        look={look}
        theme={theme}
        label={t("osds.mapLabel", { count: rows.length })}
        height="9.5rem"
        small
        text={text}
        describe={describe}
        onSize={setSize}
        onOpen={open}
        onPick={open}
      />
      <ul className={classes.legend} data-inline>
        {look.legend
          .filter(({ key, count }) => count > 0 || key === "up_in")
          .map(({ key, label, color, shape: mark, count }) => (
            <li key={key}>
              <Swatch shape={mark} color={color} />
              <span>{label}</span>
              <span>{format.number(count)}</span>
            </li>
          ))}
      </ul>
    </>
  );
}
