import { type ReactNode, useState } from "react";
import { useTranslation } from "react-i18next";
import { CardButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { Facts } from "@/components/Facts";
import { Hint } from "@/components/Hint";
import { StateMark } from "@/components/StateMark";
import { useFormat } from "@/format/useFormat";
import { useMinutes } from "./Availability";
import { type Activity, type Report, utcDay, utcMinute } from "./data";
import classes from "./Report.module.css";

const MOST_LINES = 10;
const TOPICS = ["incidents", "contactLosses", "failovers", "maintenance", "drills"] as const;
const CAUSES = ["inactive", "unfound", "paused", "full", "quota", "file_system", "object_store"] as const;
const TONES = { ERROR: "err", WARNING: "warn", INFO: "quiet" } as const;

/** The growth, the activities and the findings of one cluster. */
export function ClusterCard({ row, title }: { row: Report; title: string }) {
  const { t } = useTranslation("report");
  const format = useFormat();
  const minutes = useMinutes();
  const { growth, forecast } = row;
  const signed = (bytes: number) => (bytes < 0 ? "−" : "+") + format.bytes(Math.abs(bytes));
  const reached = (time: string | null) => (time ? utcDay(time) : t("never"));
  const causes = CAUSES.filter((cause) => row.blocked_by[cause]).map((cause) => (
    <li key={cause}>{t(`cause.${cause}`, { time: minutes(row.blocked_by[cause] ?? 0) })}</li>
  ));
  const usage =
    growth &&
    t("usageText", {
      used: format.bytes(growth.last_used_bytes),
      total: format.bytes(growth.total_bytes),
      change: signed(growth.grown_bytes),
      from: utcDay(growth.first_at),
      to: utcDay(growth.last_at),
    });
  const expected =
    forecast &&
    t(forecast.has_first_osd ? "forecastOfOsd" : "forecastText", {
      change: signed(forecast.bytes_per_day),
      day: utcDay(forecast.made_at),
      nearfull: reached(forecast.has_first_osd ? forecast.first_osd_nearfull_at : forecast.nearfull_at),
      full: reached(forecast.has_first_osd ? forecast.first_osd_full_at : forecast.full_at),
    });
  const lists = {
    incidents: row.incidents,
    contactLosses: row.contact_losses,
    failovers: row.maintenance.filter((work) => work.is_failover),
    maintenance: row.maintenance.filter((work) => !work.is_failover),
    drills: row.drills,
  };
  const activities = TOPICS.map((topic) => {
    const lines = lists[topic].map((each) => (
      <ActivityLine key={each.kind + each.object + each.started_at} row={each} />
    ));
    return { label: t(topic), value: lines.length > 0 ? <Lines lines={lines} /> : t("none") };
  });
  const facts = [
    { label: t("column.blocked"), value: causes.length > 0 ? <Lines lines={causes} /> : null },
    { label: t("usage"), value: usage ?? t("unknown") },
    { label: t("forecast"), value: expected ?? t("unknown") },
    ...activities,
    { label: t("findings"), value: <Findings row={row} /> },
  ];
  return (
    <Card title={title} summary={<Hint>{row.id}</Hint>}>
      <Facts facts={facts} />
    </Card>
  );
}

function Findings({ row: { findings, findings_at } }: { row: Report }) {
  const { t } = useTranslation("report");
  if (!findings || !findings_at) return t("unknown");
  const lines = findings.map(({ id, severity, title, evidence }) => (
    <li key={id}>
      <StateMark tone={TONES[severity]} icon={severity === "INFO" ? "info" : undefined}>
        {t(`severity.${severity}`)}
      </StateMark>{" "}
      {title}
      <Hint>{evidence}</Hint>
    </li>
  ));
  return (
    <>
      {t("findingsText", { number: findings.length, time: utcMinute(findings_at) })}
      <Lines lines={lines} />
    </>
  );
}

function ActivityLine({ row }: { row: Activity }) {
  const { t } = useTranslation("report");
  const from = utcMinute(row.started_at);
  const period = row.ended_at ? t("period", { from, to: utcMinute(row.ended_at) }) : t("open", { from });
  return (
    <li>
      {row.failed && <StateMark tone="err">{t("failed")}</StateMark>} {row.headline}
      {row.loss && <div>{row.loss}</div>}
      <Hint>{[period, row.user, row.outcome].filter(Boolean).join(" · ")}</Hint>
    </li>
  );
}

function Lines({ lines }: { lines: ReactNode[] }) {
  const { t } = useTranslation("report");
  const [showsAll, setShowsAll] = useState(false);
  return (
    <>
      <ul className={classes.lines}>{showsAll ? lines : lines.slice(0, MOST_LINES)}</ul>
      {lines.length > MOST_LINES && (
        <CardButton run={() => setShowsAll(!showsAll)}>
          {showsAll ? t("fewer") : t("more", { number: lines.length - MOST_LINES })}
        </CardButton>
      )}
    </>
  );
}
