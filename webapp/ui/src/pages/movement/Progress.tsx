import { Group, Progress as Bar, Stack } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { useFsid } from "@/app/links";
import { CardButton } from "@/components/buttons";
import { Card, type Query } from "@/components/Card";
import { Facts } from "@/components/Facts";
import { isForbidden } from "@/components/problemText";
import { StateMark } from "@/components/StateMark";
import { VerdictMark } from "@/components/VerdictMark";
import { useFormat } from "@/format/useFormat";
import { isRunning, type Movement } from "./data";
import { OsdPaces } from "./OsdPaces";
import { actionsOf } from "./sheets";

/** PGs that are named. */
const MOST = 20;

/** What a running movement does, or whether Ceph has confirmed one that has ended. */
function Mark({ row }: { row: Movement }) {
  const { t } = useTranslation("movement");
  const stage = t(`stage.${row.stage}`);
  if (!isRunning(row)) {
    const hasRemarks = row.stage === "complete" && row.verdict.state === "warning";
    return (
      <VerdictMark verdict={row.verdict} brief>
        {hasRemarks ? t("stage.withRemarks") : stage}
      </VerdictMark>
    );
  }
  if (row.stage === "restoring") return <StateMark tone="info">{stage}</StateMark>;
  if (row.paused) return <StateMark tone="info">{t("stage.paused")}</StateMark>;
  if (row.is_window_closed && (row.stage === "moving" || row.stage === "pinning")) {
    return <StateMark tone="info">{t("stage.windowClosed")}</StateMark>;
  }
  return <StateMark tone="info">{stage}</StateMark>;
}

/** The movement that is running, or else the last. */
export function Progress({ query, mayChange }: { query: Query<Movement[]>; mayChange: boolean }) {
  const { t } = useTranslation("movement");
  const [fsid, format] = [useFsid(), useFormat()];
  const row = query.data?.data[0];
  if (!row && (!query.error || isForbidden(query.error))) return null;
  const buttons = row && mayChange && isRunning(row) ? actionsOf(fsid, row, t) : [];
  return (
    <Card
      title={t(row && !isRunning(row) ? "progress.last" : "progress.title")}
      query={query}
      summary={row && <Mark row={row} />}
      actions={
        <Group gap="xs">
          {buttons.map(({ key, label, run }) => (
            <CardButton key={key} run={run}>
              {label}
            </CardButton>
          ))}
        </Group>
      }
    >
      {() => {
        if (!row) return null;
        const total = row.bytes_moved + row.bytes_left;
        const moved = { moved: format.bytes(row.bytes_moved), total: format.bytes(total) };
        const [speed, limit] = [row.automatic?.bytes_per_second ?? null, row.automatic?.limited_by];
        const whileRunning = [
          {
            label: t("progress.timeLeft"),
            value: row.seconds_left === null ? null : format.duration(row.seconds_left),
          },
          row.pace === "automatic"
            ? { label: t("pace.mode"), value: t(row.spare_clients ? "pace.sparing" : "pace.automatic") }
            : { label: t("pace.perOsd"), value: format.number(row.backfills_per_osd) },
          {
            label: t("automatic.speed"),
            value: speed === null ? null : t("automatic.perSecond", { bytes: format.bytes(speed) }),
          },
          { label: t("automatic.limitedBy"), value: limit && t(`automatic.by.${limit}`) },
          {
            label: t("pace.windows"),
            value: row.windows.length ? `${row.windows.join("; ")} (${row.time_zone})` : null,
          },
          { label: t("progress.latency"), value: row.latency_ms === null ? null : format.number(row.latency_ms) },
          { label: t("progress.holds"), value: row.holds.join("; ") },
          { label: t("progress.warnings"), value: row.warnings.join(". ") },
        ];
        return (
          <Stack gap="xs">
            {isRunning(row) && (
              <Bar value={total && (100 * row.bytes_moved) / total} aria-label={t("progress.moved")} />
            )}
            <Facts
              facts={[
                { label: t("progress.what"), value: row.headline },
                { label: t("progress.status"), value: row.status },
                { label: t("progress.moved"), value: t("progress.of", moved) },
                ...(isRunning(row) ? whileRunning : []),
                {
                  label: t("progress.unpinned", { count: row.pgs_unpinned }),
                  value: row.unpinned.slice(0, MOST).join(", "),
                },
              ]}
            />
            {row.automatic?.osds[0] && <OsdPaces osds={row.automatic.osds} />}
          </Stack>
        );
      }}
    </Card>
  );
}
