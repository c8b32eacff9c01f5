import type { TFunction } from "i18next";
import type { PoolRow } from "@/api/types";
import { PageLink, useFsid } from "@/app/links";
import { Cut } from "@/components/Cut";
import { type Column, numberColumn, plainColumn } from "@/components/DataTable";
import { Meter } from "@/components/Meter";
import { ObjectLink } from "@/components/ObjectLink";
import { StateMark } from "@/components/StateMark";
import { VerdictMark } from "@/components/VerdictMark";
import type { Format } from "@/format/useFormat";
import { useUnknownHealth } from "@/health/HealthMark";
import { type DfRow, NEAR_QUOTA, poolLevel } from "@/health/pools";

type T = TFunction<"pools">;

/** `checked`: of each pool, how many health checks are about it. */
export function poolColumns(
  t: T,
  format: Format,
  space: Map<number, DfRow>,
  checked: Map<number, number>,
): Column<PoolRow>[] {
  const spaceOf = (pool: PoolRow) => space.get(pool.id ?? -1);
  const stats = (pool: PoolRow) => spaceOf(pool)?.stats;
  const checks = (pool: PoolRow) => checked.get(pool.id ?? -1);
  return [
    {
      key: "name",
      title: t("column.name"),
      cell: (pool) => (
        <Cut title={pool.name ?? ""}>
          <PageLink page="pools" id={pool.id ?? ""}>
            {pool.name}
          </PageLink>
        </Cut>
      ),
      sort: (pool) => pool.name ?? "",
    },
    {
      key: "state",
      title: t("column.state"),
      cell: (pool) => <PoolState pool={pool} space={spaceOf(pool)} checks={checks(pool)} t={t} />,
      sort: (pool) => LEVELS[poolLevel(pool, spaceOf(pool), checks(pool))].rank,
    },
    plainColumn("type", t("column.type"), (pool) => t(pool.type), { optional: true }),
    {
      key: "copies",
      title: t("column.replicas"),
      cell: (pool) => t("sizeOf", { size: pool.size, min: pool.min_size }),
      sort: (pool) => pool.size,
      optional: true,
    },
    numberColumn("pgs", t("column.pgs"), (pool) => pool.pg_num ?? 0, format.number),
    plainColumn("autoscale", t("column.autoscale"), (pool) => autoscale(pool, t), { extra: true }),
    {
      key: "used",
      title: t("column.used"),
      cell: (pool) => {
        const known = spaceOf(pool);
        return known && <PoolFill space={known} format={format} t={t} brief />;
      },
      sort: (pool) => spaceOf(pool)?.fill ?? -1,
      optional: true,
    },
    numberColumn("stored", t("column.stored"), (pool) => stats(pool)?.stored, format.bytes),
    numberColumn("objects", t("column.objects"), (pool) => stats(pool)?.objects, format.number, { extra: true }),
    numberColumn("available", t("column.available"), (pool) => spaceOf(pool)?.available_bytes, format.bytes, {
      optional: true,
    }),
    {
      key: "rule",
      title: t("column.rule"),
      cell: (pool) => (
        <Cut title={pool.crush_rule ?? ""}>
          <ObjectLink kind="crush_rule" id={pool.crush_rule} />
        </Cut>
      ),
      sort: (pool) => pool.crush_rule ?? "",
      optional: true,
    },
    {
      key: "applications",
      title: t("column.applications"),
      cell: (pool) => pool.applications.join(", "),
      sort: (pool) => pool.applications.join(" "),
      optional: true,
    },
    {
      key: "quota",
      title: t("column.quota"),
      cell: (pool) => quotaText(pool, t, format),
      sort: (pool) => pool.quota_max_bytes,
      extra: true,
    },
  ];
}

export function autoscale(pool: PoolRow, t: T): string {
  const mode = pool.pg_autoscale_mode;
  return mode === "on" || mode === "warn" || mode === "off" ? t(`autoscale.${mode}`) : "";
}

export function quotaText(pool: PoolRow, t: T, format: Format): string {
  const parts = [
    ...(pool.quota_max_bytes ? [t("quotaBytes", { bytes: format.bytes(pool.quota_max_bytes) })] : []),
    ...(pool.quota_max_objects ? [t("quotaObjects", { count: pool.quota_max_objects })] : []),
  ];
  return parts.join(", ") || t("noQuota");
}

const LEVELS = {
  full: { tone: "err", icon: "error", rank: 3 },
  near: { tone: "warn", icon: "warning", rank: 2 },
  checked: { tone: "warn", icon: "warning", rank: 1 },
  ok: { tone: "ok", icon: "ok", rank: 0 },
} as const;

interface StateProps {
  pool: PoolRow;
  space: DfRow | undefined;
  checks: number | undefined;
  t: T;
}

/** The used share of a pool: of its quota, if that is the nearer limit. */
export function PoolFill({ space, format, t, brief }: { space: DfRow; format: Format; t: T; brief?: boolean }) {
  const share = format.percent(space.fill);
  return space.fill === space.quota_fill ? (
    <span title={t("ofQuota", { share })}>
      <Meter ratio={space.fill} label={brief ? share : t("ofQuota", { share })} warn={NEAR_QUOTA} full={1} />
    </span>
  ) : (
    <Meter ratio={space.fill} label={share} />
  );
}

/** Full, near its quota, named by a health check, or well. */
export function PoolState({ pool, space, checks = 0, t }: StateProps) {
  const level = poolLevel(pool, space, checks);
  const { tone, icon } = LEVELS[level];
  const unknown = useUnknownHealth(useFsid());
  // That no check names the pool says nothing while the health is not known.
  if (level === "ok") {
    return (
      <VerdictMark verdict={{ state: unknown === undefined ? "ok" : "unknown", reason: unknown ?? "" }} brief>
        {t("state.ok")}
      </VerdictMark>
    );
  }
  return (
    <StateMark tone={tone} icon={icon}>
      {level === "checked" ? t("state.checked", { count: checks }) : t(`state.${level}`)}
    </StateMark>
  );
}
