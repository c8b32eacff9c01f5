import { useQuery } from "@tanstack/react-query";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { activeConcerns, type Concern, type FleetRow, presentConcerns, summaryQuery } from "@/api/fleet";
import { hasNextStep, isCurrent } from "@/api/unclean";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { Deferred } from "@/components/Deferred";
import { StateMark } from "@/components/StateMark";
import { VERDICT_TONES } from "@/components/VerdictMark";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import { Icon } from "@/icons";
import { AddressLink } from "@/problems/AddressLink";
import { NextStepText } from "@/problems/NextStepText";
import classes from "./Concerns.module.css";
import { firstConcerns } from "./data";
import page from "./Overview.module.css";

const FixButton = lazy(() => import("@/problems/FixButton"));
const QuietButton = lazy(() => import("./QuietButton"));

const TONES = { ...VERDICT_TONES, info: "info" } as const;

/** The one ranked list of what needs attention. What is muted, accepted or over is folded. */
export function ConcernsCard({ fsid }: { fsid: string }) {
  const { t } = useTranslation("overview");
  const query = useQuery(summaryQuery(fsid));
  return (
    <Card
      title={t("concerns.title")}
      query={query}
      lines={5}
      actions={<PageLink page="events">{t("events.all")}</PageLink>}
    >
      {([row]) => row && <Concerns row={row} />}
    </Card>
  );
}

function Concerns({ row }: { row: FleetRow }) {
  const { t } = useTranslation("overview");
  const [showsAll, setShowsAll] = useState(false);
  const [showsFolded, setShowsFolded] = useState(false);
  const active = activeConcerns(row);
  const first = firstConcerns(active);
  const hasOnlyRisks = active.length > 0 && presentConcerns(row).length === 0;
  const folded = row.concerns.slice(active.length);
  return (
    <>
      {active.length === 0 && <p className={page.nothing}>{t("concerns.none")}</p>}
      {hasOnlyRisks && <p className={classes.onlyRisks}>{t("concerns.onlyRisks")}</p>}
      <List fsid={row.id} concerns={showsAll ? active : first} />
      <div className={classes.foot}>
        {active.length > first.length && (
          <button type="button" className={page.toggle} aria-expanded={showsAll} onClick={() => setShowsAll(!showsAll)}>
            <Icon name="rightward" size={12} />
            {t("concerns.more", { count: active.length - first.length })}
          </button>
        )}
        {folded.length > 0 && (
          <button
            type="button"
            className={page.toggle}
            aria-expanded={showsFolded}
            onClick={() => setShowsFolded(!showsFolded)}
          >
            <Icon name="rightward" size={12} />
            {t(row.stale ? "concerns.before" : "concerns.folded", { number: folded.length })}
          </button>
        )}
      </div>
      {showsFolded && <List fsid={row.id} concerns={folded} />}
    </>
  );
}

function List({ fsid, concerns }: { fsid: string; concerns: Concern[] }) {
  return (
    <ol className={page.list}>
      {concerns.map((concern) => (
        <Item key={concern.id} fsid={fsid} concern={concern} />
      ))}
    </ol>
  );
}

function Item({ fsid, concern }: { fsid: string; concern: Concern }) {
  const { t } = useTranslation("overview");
  const format = useFormat();
  const now = useNow();
  const { fix, folded, planned, since, title } = concern;
  const details = [
    planned && t("concerns.planned", { work: planned }),
    concern.silence && t("concerns.silenced"),
    ...(concern.details ?? []),
  ].filter(Boolean);
  const isFull = isCurrent(concern) && concern.page.endsWith("?tab=contents");
  const showsNextStep = isCurrent(concern) && hasNextStep(concern);
  return (
    <li
      className={classes.concern}
      data-testid="concern"
      data-unclean={concern.unclean?.length ? true : undefined}
      data-next-step={showsNextStep ? true : undefined}
    >
      <State concern={concern} />
      <div className={classes.text} title={[title, ...details].join("\n")}>
        <strong>{title}</strong>
        <p>
          {since && !folded && <time dateTime={since}>{t("concerns.since", { age: format.age(since, now) })}</time>}
          {details.length > 0 && !isFull && <span>{details.join(" · ").replaceAll("`", "")}</span>}
        </p>
        {isFull && (
          <ul className={classes.lines}>
            {details.map((line) => (
              <li key={String(line)}>{line}</li>
            ))}
          </ul>
        )}
        {showsNextStep && (
          <div className={classes.nextStep}>
            <NextStepText of={concern} />
          </div>
        )}
      </div>
      <div className={classes.actions}>
        <Deferred>
          <Suspense fallback={null}>
            {fix && isCurrent(concern) && <FixButton fsid={fsid} fix={fix} about={title} />}
            {(concern.check || concern.topic === "outage") && <QuietButton fsid={fsid} concern={concern} />}
          </Suspense>
        </Deferred>
        <AddressLink address={concern.page} className={classes.action}>
          {t(`concerns.action.${actionOf(concern)}`)}
          <span className="calamari-hidden">: {title}</span>
        </AddressLink>
      </div>
    </li>
  );
}

/** Yellow and red are kept for what is wrong now. */
function State({ concern: { urgency, folded, planned, is_risk: isRisk } }: { concern: Concern }) {
  const { t } = useTranslation("overview");
  if (isRisk && !folded && (urgency === "warning" || urgency === "error")) {
    return (
      <StateMark tone={urgency === "error" ? "info" : "quiet"} icon="shield">
        {t(`concerns.risk.${urgency}`)}
      </StateMark>
    );
  }
  return (
    <StateMark tone={folded ? "quiet" : TONES[urgency]} icon={folded ? "info" : planned ? "clock" : undefined}>
      {t(`concerns.state.${folded ?? (planned ? "planned" : urgency)}`)}
    </StateMark>
  );
}

function actionOf({ topic, page: address, folded, planned, urgency, fix, ends_by_itself: ends }: Concern) {
  if (folded || planned || urgency === "unknown") return "show";
  if (address.includes("/incident/") || topic === "contact") return "diagnose";
  if (fix || ends) return "show";
  return topic === "finding" || topic === "connection" || address.includes("/health/") ? "fix" : "show";
}
