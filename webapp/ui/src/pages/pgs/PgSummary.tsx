import { Alert } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { type Column, DataTable } from "@/components/DataTable";
import { Facts } from "@/components/Facts";
import { OsdSet } from "@/components/PgState";
import { StateMark } from "@/components/StateMark";
import { useFormat } from "@/format/useFormat";
import { Icon } from "@/icons";
import { Ago } from "@/components/Ago";
import type { PgDetail, PgQuery } from "./data";
import { PgRecovery } from "./PgRecovery";
import type { PgPeer, PgView } from "./query";

interface Props {
  fsid: string;
  pg: PgDetail;
  /** Null if the primary does not respond: only the manager's data is shown. */
  view: PgView | null;
  query: PgQuery;
}

/** Words of states that are explained; Ceph's others stand for themselves. */
const EXPLAINED = [
  "active",
  "clean",
  "degraded",
  "undersized",
  "inconsistent",
  "backfill_toofull",
  "recovery_unfound",
  "backfill_unfound",
  "down",
  "incomplete",
  "stale",
  "peering",
  "peered",
  "activating",
  "remapped",
  "backfilling",
  "backfill_wait",
  "recovering",
  "recovery_wait",
  "scrubbing",
  "deep",
  "repair",
  "failed_repair",
  "snaptrim",
  "unknown",
] as const;
type Explained = (typeof EXPLAINED)[number];
const isExplained = (word: string): word is Explained => (EXPLAINED as readonly string[]).includes(word);

export function PgSummary({ pg, view, query }: Props) {
  const { t } = useTranslation("pgs");
  const format = useFormat();
  const pool = pg.id.split(".")[0]!;
  const words = pg.state.split("+").filter(isExplained);
  const same = pg.up.join() === pg.acting.join();
  const sum = (name: string) => view?.sums[name] ?? 0;
  const never = t("never");
  return (
    <div className="calamari-stack">
      {view && view.blockedBy.length > 0 && (
        <Alert color="red" variant="light" icon={<Icon name="error" />} title={t("blocked.title")}>
          {t("blocked.text")} <OsdSet osds={view.blockedBy} primary={-1} none={t("noOsd")} />
        </Alert>
      )}
      <div className="calamari-grid">
        <Card title={t("card.state")} query={query}>
          {() => (
            <Facts
              facts={[
                ...words.map((word) => ({ label: word, value: t(`word.${word}`) })),
                { label: t("fact.since"), value: view?.lastChange && <Ago time={view.lastChange} never={never} /> },
                {
                  label: t("fact.lastActive"),
                  value:
                    !view?.lastActive || words.includes("active") ? null : <Ago time={view.lastActive} never={never} />,
                },
                {
                  label: t("fact.lastClean"),
                  value:
                    !view?.lastClean || words.includes("clean") ? null : <Ago time={view.lastClean} never={never} />,
                },
              ]}
            />
          )}
        </Card>
        <Card title={t("card.place")}>
          <Facts
            facts={[
              {
                label: t("column.pool"),
                value: (
                  <PageLink page="pools" id={pool}>
                    {pg.pool}
                  </PageLink>
                ),
              },
              {
                label: t("column.acting"),
                value: <OsdSet osds={pg.acting} primary={pg.acting_primary} none={t("noOsd")} />,
              },
              { label: t("column.up"), value: <OsdSet osds={pg.up} primary={pg.up_primary} none={t("noOsd")} /> },
              {
                label: t("fact.primary"),
                value:
                  pg.acting_primary < 0 ? (
                    t("noPrimary")
                  ) : (
                    <PageLink page="osds" id={pg.acting_primary}>{`osd.${pg.acting_primary}`}</PageLink>
                  ),
              },
              { label: t("fact.moves"), value: same ? t("staysHere") : t("moves") },
              {
                label: t("fact.neighbours"),
                value: (
                  <PageLink page="pgs" search={{ pool }}>
                    {t("allOfPool", { pool: pg.pool })}
                  </PageLink>
                ),
              },
            ]}
          />
        </Card>
        {view && (
          <Card title={t("card.scrubs")}>
            <Facts
              facts={[
                { label: t("column.scrub"), value: <Ago time={view.lastScrub} never={never} /> },
                { label: t("column.deepScrub"), value: <Ago time={view.lastDeepScrub} never={never} /> },
                { label: t("fact.cleanScrub"), value: <Ago time={view.lastCleanScrub} never={never} /> },
                { label: t("fact.scrubErrors"), value: <Amount value={sum("num_scrub_errors")} tone="err" /> },
                {
                  label: t("fact.scrubbing"),
                  value: view.scrubbing ? t("yes", { ns: "common" }) : t("no", { ns: "common" }),
                },
              ]}
            />
          </Card>
        )}
        {view && (
          <Card title={t("card.contents")}>
            <Facts
              facts={[
                { label: t("column.objects"), value: format.number(sum("num_objects")) },
                { label: t("column.bytes"), value: format.bytes(sum("num_bytes")) },
                { label: t("fact.degraded"), value: <Amount value={sum("num_objects_degraded")} tone="warn" /> },
                { label: t("fact.misplaced"), value: <Amount value={sum("num_objects_misplaced")} tone="info" /> },
                {
                  label: t("fact.missing"),
                  value: <Amount value={sum("num_objects_missing_on_primary")} tone="warn" />,
                },
                { label: t("fact.unfound"), value: <Amount value={sum("num_objects_unfound")} tone="err" /> },
                { label: t("fact.log"), value: view.logSize === null ? null : format.number(view.logSize) },
                { label: t("fact.snapTrims"), value: format.number(view.snapTrims) },
              ]}
            />
          </Card>
        )}
      </div>
      {view && <Peers peers={view.peers} />}
      {view && <PgRecovery steps={view.steps} />}
    </div>
  );
}

/** A number that should be nought. */
function Amount({ value, tone }: { value: number; tone: "err" | "warn" | "info" }) {
  const format = useFormat();
  if (value === 0) return format.number(0);
  return <StateMark tone={tone}>{format.number(value)}</StateMark>;
}

function Peers({ peers }: { peers: PgPeer[] }) {
  const { t } = useTranslation("pgs");
  const format = useFormat();
  const columns: Column<PgPeer>[] = [
    { key: "osd", title: t("peer.osd"), cell: ({ osd }) => <PageLink page="osds" id={osd}>{`osd.${osd}`}</PageLink> },
    ...(peers.some(({ shard }) => shard !== null)
      ? [{ key: "shard", title: t("peer.shard"), cell: ({ shard }: PgPeer) => shard }]
      : []),
    {
      key: "state",
      title: t("peer.state"),
      cell: (peer) =>
        peer.incomplete ? (
          <StateMark tone="err">{t("peer.incomplete")}</StateMark>
        ) : peer.backfill !== null ? (
          <StateMark tone="info" icon="running">
            {t("peer.backfill")}
          </StateMark>
        ) : peer.behind || peer.missing > 0 ? (
          <StateMark tone="warn">{t("peer.behind")}</StateMark>
        ) : (
          <StateMark tone="ok">{t("peer.upToDate")}</StateMark>
        ),
    },
    { key: "missing", title: t("peer.missing"), cell: ({ missing }) => format.number(missing), end: true },
    { key: "update", title: t("peer.update"), cell: ({ lastUpdate }) => lastUpdate, end: true, optional: true },
  ];
  return (
    <Card title={t("card.peers")}>
      <DataTable
        caption={t("card.peers")}
        columns={columns}
        rows={peers}
        rowKey={({ osd, shard }) => `${osd}.${shard ?? ""}`}
        empty={t("peer.none")}
      />
    </Card>
  );
}
