import { Button, Text } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { PageLink } from "@/app/links";
import { StateMark } from "@/components/StateMark";
import { useCanWrite } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import { Consequences } from "@/health/Consequences";
import type { Incident } from "@/health/data";
import { EndMaintenance, Summary } from "@/health/maintenance";
import { Objects } from "@/health/Objects";
import { useMuteSheets } from "@/health/sheets";
import classes from "./Overview.module.css";

/** More than this many are counted, not named: a full cluster has thousands of them. */
const DETAILS = 10;
const OBJECTS = 8;

/** Active checks with their explanations, whose catalogue loads only when there is a check. */
export default function Checks({ fsid, incidents }: { fsid: string; incidents: readonly Incident[] }) {
  const { t } = useTranslation("overview");
  return (
    <ul className={classes.list} aria-label={t("health.checks", { count: incidents.length })}>
      {incidents.map(({ check, consequences }) => (
        <Check key={check.id} fsid={fsid} check={check} consequences={consequences} />
      ))}
    </ul>
  );
}

function Check({ fsid, check, consequences }: { fsid: string } & Incident) {
  const { t } = useTranslation(["overview", "health"]);
  // Until the catalogue has loaded, the server's English texts are shown.
  const { t: explain, i18n } = useTranslation("healthCodes", { useSuspense: false });
  const format = useFormat();
  const now = useNow();
  const canWrite = useCanWrite("health");
  const { mute, unmute } = useMuteSheets(fsid);
  const { id: code, muted, severity, summary, since } = check;
  const err = severity === "HEALTH_ERR";
  const meaning = i18n.exists(code, { ns: "healthCodes" }) ? explain(code as "OSD_DOWN") : check.meaning;
  const until = check.mute?.until;
  return (
    <li className={classes.check} data-testid="check" data-muted={muted || undefined}>
      <div className={classes.row}>
        <span className={classes.grow}>
          <StateMark tone={muted ? "quiet" : err ? "err" : "warn"} icon={err ? "error" : "warning"} wrap>
            <Text span inherit fw={600}>
              <Summary check={check} />
            </Text>
          </StateMark>
        </span>
        {since && (
          <time className={classes.time} dateTime={since} title={format.full(since)}>
            {t("health.since", { age: format.age(since, now) })}
          </time>
        )}
        <EndMaintenance check={check} />
        {canWrite && (
          <Button
            size="compact-xs"
            variant="default"
            aria-label={t(muted ? "mute.unmuteCode" : "mute.muteCode", { code })}
            onClick={({ currentTarget }) => (muted ? unmute(code, currentTarget) : mute(code, summary, currentTarget))}
          >
            {t(muted ? "mute.unmute" : "mute.mute")}
          </Button>
        )}
      </div>
      {meaning && !muted && <p className={classes.meaning}>{meaning}</p>}
      <Consequences checks={consequences} />
      <div className={classes.about}>
        <PageLink page="health" id={code} className={classes.code} />
        {muted && <span>{until ? t("mute.until", { until: format.full(until) }) : t("mute.always")}</span>}
        {!muted && <Objects code={code} objects={check.objects} most={OBJECTS} />}
      </div>
      {!muted && check.detail.length > 0 && (
        <details className={classes.more}>
          <summary>{t("health.detailCount", { count: Math.max(check.detail.length, check.count) })}</summary>
          <ul className={classes.detail}>
            {check.detail.slice(0, DETAILS).map((message) => (
              <li key={message}>{message}</li>
            ))}
            {check.detail.length > DETAILS && (
              <li>{t("health.moreDetails", { count: Math.max(check.detail.length, check.count) - DETAILS })}</li>
            )}
          </ul>
        </details>
      )}
    </li>
  );
}
