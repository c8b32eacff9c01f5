import { useTranslation } from "react-i18next";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { StateMark } from "@/components/StateMark";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import { look } from "@/health/Consequences";
import { MuteButton } from "./Check";
import type { CheckRow } from "@/health/data";
import classes from "@/health/Health.module.css";

/** Muted checks: until when, by whom, and why. */
export function MutedCard({ checks }: { checks: CheckRow[] }) {
  const { t } = useTranslation("health");
  return (
    <Card title={t("muted.title")}>
      <ul className={classes.list} aria-label={t("muted.title")}>
        {checks.map((check) => (
          <li key={check.id} className={classes.check} data-testid="muted">
            <div className={classes.head}>
              <StateMark {...look(check)} wrap>
                {check.summary || check.id}
              </StateMark>
              <span className={classes.end}>
                <MuteButton check={check} />
              </span>
            </div>
            <div className={classes.body}>
              <p className={classes.code}>
                <PageLink page="health" id={check.id} />
                {!check.active && <span>{t("muted.notRaised")}</span>}
              </p>
              <Muted check={check} />
            </div>
          </li>
        ))}
      </ul>
    </Card>
  );
}

type Mute = Pick<NonNullable<CheckRow["mute"]>, "until" | "user" | "reason"> & { sticky?: boolean };

/** Until when, by whom and why a check or an alert is muted. */
export function Muted({ check: { mute } }: { check: { mute: Mute | null } }) {
  const { t } = useTranslation("health");
  const format = useFormat();
  const now = useNow();
  if (!mute) return null;
  const { until, user, reason, sticky } = mute;
  const left = until ? (Date.parse(until) - now) / 1000 : null;
  return (
    <p className={classes.facts}>
      <span>
        {until && left !== null
          ? t("muted.until", { until: format.full(until), left: format.duration(left) })
          : t("muted.always")}
      </span>
      {user && <span>{t("muted.by", { user })}</span>}
      {reason && <span>{t("muted.reason", { reason })}</span>}
      {sticky && <span>{t("muted.sticky")}</span>}
    </p>
  );
}
