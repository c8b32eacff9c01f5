import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { lazy, Suspense, useMemo } from "react";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import type { PoolRow } from "@/api/types";
import { type Command, useCommands } from "@/app/commands";
import { PageLink, useFsid, useObjectId } from "@/app/links";
import { PageButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { Facts } from "@/components/Facts";
import { ObjectGate } from "@/components/ObjectGate";
import { ObjectLink } from "@/components/ObjectLink";
import { Page } from "@/components/Page";
import { TabbedView } from "@/components/TabbedView";
import { useCanWrite } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import { ObjectGraphs } from "@/graphs/ObjectGraphs";
import { autoscale, PoolFill, PoolState, quotaText } from "./columns";
import { poolQueries, useCheckedPools } from "./data";
import { usePoolSheets } from "./sheets";
import { SnapshotsCard } from "./SnapshotsCard";
import { TierCard } from "./TierCard";

const ContentsCard = lazy(() => import("./ContentsCard"));

export default function PoolPage() {
  const { t } = useTranslation("pools");
  const fsid = useFsid();
  const id = useObjectId();
  // From the list that the stream keeps fresh, which saves an API call.
  const query = useQuery(queries.pools(fsid));
  const pool = query.data?.data.find((one) => String(one.id) === id);
  const checked = useCheckedPools(fsid, query.data?.data);
  const space = useQuery(poolQueries.df(fsid)).data?.data.pools.find((one) => String(one.id) === id);
  return (
    <Page
      page="pools"
      object={pool?.name ?? id}
      summary={pool && <PoolState pool={pool} space={space} checks={checked.get(pool.id ?? -1)} t={t} />}
      actions={pool && <Actions fsid={fsid} pool={pool} />}
    >
      <ObjectGate page="pools" name={id} query={query} found={pool}>
        {(found) => <Parts fsid={fsid} pool={found} />}
      </ObjectGate>
    </Page>
  );
}

const NO_COMMANDS: Command[] = [];

function Actions({ fsid, pool }: { fsid: string; pool: PoolRow }) {
  const { t } = useTranslation("pools");
  const navigate = useNavigate();
  const canWrite = useCanWrite("pool");
  const sheets = usePoolSheets(fsid);
  const name = pool.name ?? "";
  const commands = useMemo<Command[]>(
    () =>
      canWrite
        ? [
            { id: "pool.edit", label: t("editTitle", { pool: name }), icon: "edit", run: () => void sheets.edit(pool) },
            { id: "pool.quota", label: t("quotaTitle", { pool: name }), run: () => sheets.quota(pool) },
            {
              id: "pool.snapshot",
              label: t("snapshotTitle", { pool: name }),
              icon: "camera",
              run: () => sheets.snapshot(pool),
            },
          ]
        : NO_COMMANDS,
    [canWrite, sheets, pool, name, t],
  );
  useCommands(commands);
  if (!canWrite) return null;
  const gone = () => void navigate({ to: `/cluster/${fsid}/pools` });
  return (
    <>
      <PageButton icon="edit" run={(from) => void sheets.edit(pool, from)}>
        {t("edit")}
      </PageButton>
      <PageButton run={(from) => sheets.quota(pool, from)}>{t("quota")}</PageButton>
      <PageButton icon="camera" run={(from) => sheets.snapshot(pool, from)}>
        {t("snapshot")}
      </PageButton>
      <PageButton icon="trash" run={(from) => sheets.remove(pool, from, gone)}>
        {t("remove")}
      </PageButton>
    </>
  );
}

function Parts({ fsid, pool }: { fsid: string; pool: PoolRow }) {
  const { t } = useTranslation("pools");
  const tabs = [
    { key: "summary", label: t("tab.summary"), content: () => <Summary fsid={fsid} pool={pool} /> },
    {
      key: "contents",
      label: t("tab.contents"),
      content: () => (
        <Suspense>
          <ContentsCard fsid={fsid} id={pool.id ?? 0} name={pool.name ?? ""} />
        </Suspense>
      ),
    },
    { key: "snapshots", label: t("tab.snapshots"), content: () => <SnapshotsCard fsid={fsid} pool={pool} /> },
    { key: "tier", label: t("tab.tier"), content: () => <TierCard fsid={fsid} pool={pool} /> },
    {
      key: "graphs",
      label: t("tab.graphs"),
      content: () => <ObjectGraphs fsid={fsid} scope="pool" object={String(pool.id)} title={t("tab.graphs")} />,
    },
  ];
  return <TabbedView label={pool.name ?? ""} tabs={tabs} />;
}

function Summary({ fsid, pool }: { fsid: string; pool: PoolRow }) {
  const { t } = useTranslation("pools");
  const format = useFormat();
  const df = useQuery(poolQueries.df(fsid));
  const flags = (
    [
      "nodelete",
      "nosizechange",
      "nopgchange",
      "noscrub",
      "nodeep-scrub",
      "bulk",
      "fast_read",
      "allow_ec_overwrites",
      "allow_ec_optimizations",
    ] as const
  ).filter((flag) => pool[flag]);
  return (
    <div className="calamari-grid">
      <Card title={t("card.space")} query={df}>
        {({ pools }) => {
          const space = pools.find(({ id }) => id === pool.id);
          if (!space) return t("notYet");
          const { stats } = space;
          const operations = (count: number, bytes: number) =>
            t("fact.operations", { number: format.number(count), bytes: format.bytes(bytes) });
          return (
            <Facts
              facts={[
                { label: t("column.used"), value: <PoolFill space={space} format={format} t={t} /> },
                { label: t("column.stored"), value: format.bytes(stats.stored) },
                { label: t("column.objects"), value: format.number(stats.objects) },
                { label: t("column.available"), value: format.bytes(space.available_bytes) },
                { label: t("column.quota"), value: quotaText(pool, t, format) },
                { label: t("fact.reads"), value: operations(stats.rd, stats.rd_bytes) },
                { label: t("fact.writes"), value: operations(stats.wr, stats.wr_bytes) },
              ]}
            />
          );
        }}
      </Card>
      <Card title={t("card.placement")}>
        <Facts
          facts={[
            { label: t("fact.id"), value: pool.id },
            { label: t("column.type"), value: t(pool.type) },
            { label: t("column.replicas"), value: t("sizeOf", { size: pool.size, min: pool.min_size }) },
            {
              label: t("fact.ecProfile"),
              value: pool.erasure_code_profile && <ObjectLink kind="erasure_profile" id={pool.erasure_code_profile} />,
            },
            {
              label: t("column.rule"),
              value: (
                <PageLink page="crush" search={{ tab: "rules" }}>
                  {pool.crush_rule}
                </PageLink>
              ),
            },
            {
              label: t("column.pgs"),
              value: (
                <PageLink page="pgs" search={{ pool: String(pool.id) }}>
                  {format.number(pool.pg_num ?? 0)}
                </PageLink>
              ),
            },
            { label: t("fact.hash"), value: format.number(pool.pgp_num ?? 0) },
          ]}
        />
      </Card>
      <Card title={t("card.settings")}>
        <Facts
          facts={[
            { label: t("column.applications"), value: pool.applications.join(", ") || t("none", { ns: "common" }) },
            {
              label: t("fact.images"),
              value:
                pool.type === "replicated" && pool.applications.includes("rbd") ? (
                  <PageLink page="images" search={{ place: pool.name ?? "" }}>
                    {t("fact.showImages")}
                  </PageLink>
                ) : null,
            },
            { label: t("column.autoscale"), value: autoscale(pool, t) },
            { label: t("fact.target"), value: pool.target_size_ratio ? format.percent(pool.target_size_ratio) : null },
            {
              label: t("fact.compression"),
              value:
                pool.compression_mode === "unset"
                  ? t("field.unset")
                  : [pool.compression_mode, pool.compression_algorithm].join(" · "),
            },
            { label: t("fact.flags"), value: flags.join(", ") || t("none", { ns: "common" }) },
          ]}
        />
      </Card>
    </div>
  );
}
