import { useTranslation } from "react-i18next";
import { type Capacity, hostLoss } from "@/api/capacity";
import { useFormat } from "@/format/useFormat";
import { Facts } from "./Facts";
import { StateMark } from "./StateMark";

/** Whether the cluster survives a host, what it may store for that, and what imbalance costs. */
export function SafeCapacity({ row }: { row: Capacity }) {
  const { t } = useTranslation();
  const format = useFormat();
  const { key, tone } = hostLoss(row);
  const { safe_bytes: safe, stored_bytes: stored, safe_reached_at: reached } = row;
  const figures = { stored: format.bytes(stored), safe: format.bytes(safe ?? 0), domain: row.safe_limited_by };
  const isOver = safe !== null && stored >= safe;
  return (
    <Facts
      facts={[
        {
          label: t("capacity.host"),
          value: (
            <StateMark tone={tone} wrap>
              {t(`capacity.${key}`)}
            </StateMark>
          ),
        },
        {
          label: t("capacity.safe"),
          value: safe === null ? null : t(isOver ? "capacity.over" : "capacity.within", figures),
        },
        { label: t("capacity.reached"), value: reached && !isOver ? format.full(reached) : null },
        { label: t("capacity.usable"), value: stored ? format.bytes(row.usable_bytes) : null },
        { label: t("capacity.imbalance"), value: format.bytes(row.imbalance_bytes) },
      ]}
    />
  );
}
