import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { useIsConnected, useLostManager, useUnusableMap } from "@/api/clusters";
import { summaryQuery } from "@/api/fleet";
import { queries } from "@/api/queries";
import { type Status, statusQuery } from "@/api/status";
import type { PoolRow } from "@/api/types";
import { Deferred } from "@/components/Deferred";
import { useFormat } from "@/format/useFormat";
import { poolLevel } from "@/health/pools";
import { overview } from "./data";
import classes from "./Overview.module.css";
import { PgFigures } from "./PgFigures";
import { Big, StatusLine, Tile } from "./Tile";

/** The six tiles that every cluster has. */
export function Tiles({ fsid }: { fsid: string }) {
  const { t } = useTranslation("overview");
  const format = useFormat();
  const summary = useQuery(summaryQuery(fsid));
  const status = useQuery(statusQuery(fsid));
  const mons = useQuery(queries.mons(fsid));
  const servers = useQuery(queries.servers(fsid));
  const pools = useQuery(queries.pools(fsid));
  const connected = useIsConnected(fsid);
  const stalePgs = useLostManager(fsid);
  const areDaemonsKnown = useUnusableMap(fsid) === null;
  return (
    <div className={classes.tiles}>
      <Tile title={t("osds.title")} page="osds" query={summary}>
        {([row]) => {
          const count = row?.osds;
          if (!count) return <Big value={t("pgs.notKnown")} />;
          const down = count.total - count.up;
          const out = count.total - count.in;
          const wrong = [
            down && t("osds.down", { count: down }),
            out && t("osds.out", { count: out }),
            stalePgs?.cause === "no_reports" && t("osdsSilent"),
          ].filter(Boolean);
          return (
            <>
              <Big
                testId="osds"
                value={t("osds.upIn", {
                  up: format.number(count.up),
                  in: format.number(count.in),
                  total: format.number(count.total),
                })}
              />
              <StatusLine tone={down ? "err" : wrong.length ? "warn" : "ok"}>
                {wrong.length ? wrong.join(" · ") : t(count.total ? "osds.allWell" : "osds.empty")}
              </StatusLine>
            </>
          );
        }}
      </Tile>
      <Tile title={t("pgs.title")} page="pgs" query={status}>
        {(body) => <PgFigures fsid={fsid} pgmap={(body as unknown as Status).pgmap} />}
      </Tile>
      <Tile title={t("space.pools")} page="pools" query={pools}>
        {(rows) => (
          <>
            <Big value={format.number(rows.length)} />
            <Deferred>{!stalePgs && <FullPools fsid={fsid} pools={rows} />}</Deferred>
          </>
        )}
      </Tile>
      <Tile title={t("mons.title")} page="hosts" query={mons}>
        {(rows) => {
          const inside = rows.filter((mon) => mon.in_quorum).length;
          const majority = inside * 2 > rows.length;
          return (
            <>
              <Big value={t("mons.quorum", { in: inside, total: rows.length })} />
              <StatusLine tone={!majority ? "err" : inside < rows.length ? "warn" : "ok"}>
                {!majority
                  ? t("mons.noMajority")
                  : inside < rows.length
                    ? t("mons.missing", { count: rows.length - inside })
                    : t("mons.allInQuorum")}
              </StatusLine>
            </>
          );
        }}
      </Tile>
      <Tile title={t("mgrs.title")} page="hosts" query={status}>
        {(body) => {
          const { available: listed = false, num_standbys: standbys = 0 } = (body as unknown as Status).mgrmap;
          // The monitors list a dead manager for half a minute.
          const available = listed && stalePgs?.cause !== "no_manager";
          return (
            <>
              <Big value={t("mgrs.active", { count: available ? 1 : 0 })} />
              <StatusLine tone={!available ? "err" : standbys ? "ok" : "quiet"}>
                {!available ? t("mgrs.none") : standbys ? t("mgrs.standbys", { count: standbys }) : t("mgrs.alone")}
              </StatusLine>
            </>
          );
        }}
      </Tile>
      <Tile title={t("hosts.title")} page="hosts" query={servers}>
        {(rows) => {
          const well = rows.filter(({ agent }) => agent.state === "ok").length;
          // The hosts of a connected cluster need no agent, so "0 of 3" would be a false alarm.
          const byMaps = connected && rows.some(({ managed }) => !managed);
          const stopped = rows.flatMap(({ services }) => services).filter(({ running }) => !running).length;
          const silent = rows.filter(({ agent }) => agent.state === "late").length;
          const unheard = rows.filter(({ agent }) => agent.state === "unknown").length;
          const troubled = rows.filter(({ agent }) => agent.state === "error").length;
          const wrong = [
            stopped && t("hosts.down", { count: stopped }),
            silent && t("hosts.silent", { count: silent }),
            troubled && t("hosts.withProblems", { count: troubled }),
            unheard && t("hosts.unknown", { count: unheard }),
          ].filter(Boolean);
          const whenWell = areDaemonsKnown ? "hosts.allRunning" : "hosts.daemonsUnknown";
          return (
            <>
              <Big
                testId="hosts"
                value={byMaps ? format.number(rows.length) : t("hosts.answer", { count: well, total: rows.length })}
              />
              <StatusLine tone={stopped || silent ? "err" : troubled ? "warn" : unheard || !well ? "quiet" : "ok"}>
                {wrong.length ? wrong.join(" · ") : t(rows.length ? whenWell : "hosts.empty")}
              </StatusLine>
            </>
          );
        }}
      </Tile>
    </div>
  );
}

/** Says whether a pool cannot be written to, or soon cannot. */
function FullPools({ fsid, pools }: { fsid: string; pools: PoolRow[] }) {
  const { t } = useTranslation("overview");
  const space = useQuery(overview.space(fsid)).data?.data;
  if (!space) return null;
  const byId = new Map(space.pools.map((pool) => [pool.id, pool]));
  const levels = pools.map((pool) => poolLevel(pool, byId.get(pool.id ?? -1)));
  const full = levels.filter((level) => level === "full").length;
  const near = levels.filter((level) => level === "near").length;
  const wrong = [full && t("space.poolsFull", { count: full }), near && t("space.poolsNear", { count: near })].filter(
    Boolean,
  );
  return (
    <StatusLine tone={full ? "err" : near ? "warn" : "quiet"}>{wrong.join(" · ") || t("space.noneFull")}</StatusLine>
  );
}
