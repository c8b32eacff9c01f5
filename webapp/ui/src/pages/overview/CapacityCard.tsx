import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { useIsConnected, useLostManager } from "@/api/clusters";
import { summaryQuery } from "@/api/fleet";
import { useLive } from "@/api/live";
import type { Data } from "@/api/read";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { Meter } from "@/components/Meter";
import { ObjectLink } from "@/components/ObjectLink";
import { StateMark } from "@/components/StateMark";
import { VERDICT_TONES, VerdictMark } from "@/components/VerdictMark";
import { useFormat } from "@/format/useFormat";
import { overview } from "./data";
import classes from "./Overview.module.css";

type Df = Data<"/api/v2/cluster/{fsid}/df">;
type SpaceLeft = NonNullable<Df["space_left"]>;

/** Seconds. */
const DAY = 86_400;

/** What can still be written, and until when. The server judges it, so that all pages and commands agree. */
export default function CapacityCard({ fsid }: { fsid: string }) {
  const { t } = useTranslation("overview");
  const query = useQuery(overview.space(fsid));
  const { contacts, outage } = useLive();
  const isLost = contacts[fsid]?.stale;
  const cause = useLostManager(fsid)?.cause;
  const predatesLoss = cause !== undefined && cause !== "slow_manager" && !query.data?.data.space_left?.stale;
  const isOld = Boolean(isLost || outage) || predatesLoss;
  if (isLost && !query.data) {
    return (
      <Card title={t("space.title")}>
        <p className={classes.nothing}>{t("pgs.notKnown")}</p>
      </Card>
    );
  }
  return (
    <Card
      title={t("space.title")}
      query={isLost ? { ...query, error: null } : query}
      lines={4}
      actions={
        <PageLink page="pools" search={{ tab: "contents" }}>
          {t("space.all")}
        </PageLink>
      }
    >
      {(df) => (
        <div className={classes.capacity}>
          {df.space_left && <Left fsid={fsid} df={df} left={df.space_left} isOld={isOld} />}
          <HostLoss fsid={fsid} />
        </div>
      )}
    </Card>
  );
}

/** `isOld`: the page knows that the reply is no longer current, although the reply itself cannot say so. */
function Left({ fsid, df, left, isOld }: { fsid: string; df: Df; left: SpaceLeft; isOld: boolean }) {
  const { t } = useTranslation("overview");
  const format = useFormat();
  const { verdict, usable_bytes: usable, reached, quota } = left;
  const isUnknown = isOld || verdict.state === "unknown";
  const tone = isUnknown ? "quiet" : VERDICT_TONES[verdict.state];
  // The OSD map tells that an OSD is full even while no manager reports the usage.
  const isCurrent = !isUnknown && (!left.stale || reached?.kind === "full");
  return (
    <>
      <div data-space={isUnknown ? "unknown" : verdict.state}>
        <p
          className={classes.amount}
          data-tone={tone}
          title={left.estimated_from ? t("space.ofPool", { pool: left.estimated_from }) : t("space.ofAll")}
        >
          {usable == null ? (
            <strong>{t(left.stale ? "space.unknown" : "space.noPool")}</strong>
          ) : (
            <>
              <strong>{format.bytes(usable)}</strong>
              <span>{t(isCurrent ? "space.writable" : "space.wasWritable")}</span>
            </>
          )}
        </p>
        <Fullest df={df} left={left} tone={tone} />
      </div>
      <div>
        {isUnknown ? (
          <VerdictMark verdict={{ state: "unknown", reason: verdict.state === "unknown" ? verdict.reason : "" }} />
        ) : (
          <>
            {reached && (
              <p className={classes.reached}>
                <StateMark tone={reached.kind === "nearfull" ? "warn" : "err"} wrap>
                  {t(`space.reached.${reached.kind}`, { name: reached.object })}
                </StateMark>
              </p>
            )}
            {quota && quota.fill < 1 && !left.stale && (
              <p className={classes.reached}>
                {t("space.quota", {
                  pool: quota.pool,
                  share: format.percent(quota.fill),
                  bytes: format.bytes(quota.available_bytes),
                })}
              </p>
            )}
            {!left.stale && reached?.kind !== "full" && <Forecast fsid={fsid} left={left} />}
          </>
        )}
      </div>
    </>
  );
}

/** The fill of the fullest OSD against Ceph's ratios, and that of each device class if there are several. */
function Fullest({ df, left, tone }: { df: Df; left: SpaceLeft; tone: string }) {
  const { t } = useTranslation("overview");
  const format = useFormat();
  const { stats, nearfull_ratio: nearfull, full_ratio: full } = df;
  const { fullest_osd: fullest, fullest_by_class: byClass = [] } = left;
  const raw = t("space.ofTotal", {
    used: format.bytes(stats.total_used_raw_bytes),
    total: format.bytes(stats.total_bytes),
  });
  if (!fullest) return <p className={classes.said}>{raw}</p>;
  return (
    <>
      <p className={classes.fullest}>
        {t("space.fullest", { share: format.percent(fullest.fill) })}{" "}
        <ObjectLink kind="osd" id={String(fullest.id)}>{`osd.${fullest.id}`}</ObjectLink>
      </p>
      <div className={classes.fill} data-tone={tone} aria-hidden="true">
        <span style={{ width: `${Math.min(100, fullest.fill * 100)}%` }} />
        {nearfull ? <i style={{ left: `${nearfull * 100}%` }} data-mark="nearfull" /> : null}
        {full ? <i style={{ left: `${full * 100}%` }} data-mark="full" /> : null}
      </div>
      <p className={classes.limits}>
        <span>{raw}</span>
        {nearfull && full ? (
          <span>{t("space.ratios", { nearfull: format.percent(nearfull), full: format.percent(full) })}</span>
        ) : null}
      </p>
      {byClass.length > 1 && (
        <ul className={classes.legend} data-inline>
          {byClass.map(({ id, device_class: name, fill }) => (
            <li key={name}>
              <span>{name}</span>
              <Meter
                ratio={fill}
                label={t("space.kind", { share: format.percent(fill), osd: `osd.${id}` })}
                warn={nearfull || undefined}
                full={full || undefined}
              />
            </li>
          ))}
        </ul>
      )}
    </>
  );
}

function Forecast({ fsid, left }: { fsid: string; left: SpaceLeft }) {
  const { t } = useTranslation("overview");
  const format = useFormat();
  const isConnected = useIsConnected(fsid);
  const { next_limit: limit, bytes_per_day: pace, history_seconds: history = 0, reached } = left;
  const days = Math.floor(limit?.days ?? 0);
  return (
    <>
      {limit && (
        <p className={classes.days}>
          <strong>{days ? t("forecast.days", { count: days, days: format.number(days) }) : t("forecast.today")}</strong>
          <span>{t(`forecast.until.${limit.kind}`, { name: limit.object })}</span>
        </p>
      )}
      {!limit && !reached && pace != null && (
        <p className={classes.days}>
          <strong>{t("forecast.never")}</strong>
        </p>
      )}
      <p className={classes.said}>
        {pace == null
          ? t(isConnected ? "forecast.tooLittle" : "forecast.needsDiamond")
          : t(history < DAY ? "forecast.guess" : "forecast.pace", {
              pace: format.bytes(Math.abs(pace)),
              sign: pace < 0 ? "−" : "+",
              past: format.duration(history),
            })}
      </p>
    </>
  );
}

/** Says whether the cluster survives the loss of a host, and until when its data will fit after that. */
function HostLoss({ fsid }: { fsid: string }) {
  const { t } = useTranslation("overview");
  const format = useFormat();
  const row = useQuery(summaryQuery(fsid)).data?.data[0];
  if (!row) return null;
  const { host_verdict: verdict, safe_reached_at: reached } = row;
  return (
    <p className={classes.hostLoss}>
      <PageLink page="movement" search={{ tab: "failures" }}>
        {t("survives.label")}
      </PageLink>
      <VerdictMark verdict={verdict} brief>
        {verdict.state === "ok" && reached
          ? t("survives.until", { day: format.day(reached) })
          : verdict.state !== "unknown" && t(`survives.${verdict.state}`)}
      </VerdictMark>
    </p>
  );
}
