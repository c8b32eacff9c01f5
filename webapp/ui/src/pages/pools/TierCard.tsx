import { Group } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import type { PoolRow } from "@/api/types";
import { PageLink } from "@/app/links";
import { CardButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { Facts } from "@/components/Facts";
import { StateMark } from "@/components/StateMark";
import { useCanWrite } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import { poolQueries } from "./data";
import { knownMode, tierQuery, type TierRow } from "./tiers";
import { useTierSheets } from "./tierSheets";

/** The pool that caches this one, or the one that it caches. */
export function TierCard({ fsid, pool }: { fsid: string; pool: PoolRow }) {
  const { t } = useTranslation("pools");
  const canWrite = useCanWrite("pool");
  const sheets = useTierSheets(fsid);
  const query = useQuery(tierQuery(fsid));
  return (
    <Card title={t("tab.tier")} query={query} lines={3}>
      {(rows) => {
        const tiers = rows.filter((row) => row.pool_id === pool.id || row.cache_pool_id === pool.id);
        if (tiers.length > 0)
          return tiers.map((tier) => <Tier key={tier.id} fsid={fsid} tier={tier} sheets={sheets} />);
        return (
          <div className="calamari-stack">
            <div>{t("tier.none")}</div>
            {canWrite && (
              <div>
                <CardButton icon="plus" run={(from) => void sheets.add(pool, from)}>
                  {t("tier.add")}
                </CardButton>
              </div>
            )}
          </div>
        );
      }}
    </Card>
  );
}

function Tier({ fsid, tier, sheets }: { fsid: string; tier: TierRow; sheets: ReturnType<typeof useTierSheets> }) {
  const { t } = useTranslation("pools");
  const format = useFormat();
  const canWrite = useCanWrite("pool");
  const stats = useQuery(poolQueries.df(fsid)).data?.data.pools.find(({ id }) => id === tier.cache_pool_id)?.stats;
  const mode = knownMode(tier.mode);
  const unlimited = tier.target_max_bytes === 0 && tier.target_max_objects === 0;
  return (
    <div className="calamari-stack">
      <Facts
        facts={[
          {
            label: t("tier.base"),
            value: (
              <PageLink page="pools" id={tier.pool_id}>
                {tier.pool}
              </PageLink>
            ),
          },
          {
            label: t("tier.cache"),
            value: (
              <PageLink page="pools" id={tier.cache_pool_id}>
                {tier.cache_pool}
              </PageLink>
            ),
          },
          {
            label: t("tier.mode"),
            value: mode ? t("tier.modeOption", { mode, meaning: t(`tier.means.${mode}`) }) : tier.mode,
          },
          { label: t("tier.clients"), value: t(tier.overlay ? "tier.sent" : "tier.bypassed") },
          {
            label: t("tier.holds"),
            value:
              stats &&
              t("tier.check.held", { count: stats.objects, dirty: tier.mode === "readonly" ? 0 : stats.dirty }),
          },
          { label: t("tier.bytes"), value: tier.target_max_bytes ? format.bytes(tier.target_max_bytes) : null },
          { label: t("tier.objects"), value: tier.target_max_objects ? format.number(tier.target_max_objects) : null },
        ]}
      />
      {unlimited && (
        <StateMark tone="warn" wrap>
          {t("tier.unlimited")}
        </StateMark>
      )}
      {canWrite && (
        <Group gap="xs">
          <CardButton run={(from) => sheets.change(tier, from)}>{t("tier.change")}</CardButton>
          <CardButton run={(from) => sheets.overlay(tier, from)}>
            {t(tier.overlay ? "tier.bypass" : "tier.send")}
          </CardButton>
          <CardButton run={(from) => sheets.remove(tier, from)}>{t("tier.remove")}</CardButton>
        </Group>
      )}
    </div>
  );
}
