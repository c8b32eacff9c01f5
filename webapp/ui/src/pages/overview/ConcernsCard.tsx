import { useQuery } from "@tanstack/react-query";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { activeConcerns, type Concern, type FleetRow, summaryQuery } from "@/api/fleet";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { Deferred } from "@/components/Deferred";
import { StateMark } from "@/components/StateMark";
import { VERDICT_TONES } from "@/components/VerdictMark";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import { Icon } from "@/icons";
import { AddressLink } from "@/problems/AddressLink";
import classes from "./Concerns.module.css";
import { overview } from "./data";
import page from "./Overview.module.css";

const QuietButton = lazy(() => import("./QuietButton"));

/** So many rows leave room for the rest of the screen. */
const FIRST_ROWS = 4;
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
  const folded = row.concerns.slice(active.length);
  return (
    <>
      {active.length === 0 && <p className={page.nothing}>{t("concerns.none")}</p>}
      <List fsid={row.id} concerns={showsAll ? active : active.slice(0, FIRST_ROWS)} />
      <div className={classes.foot}>
        {active.length > FIRST_ROWS && (
          <button type="button" className={page.toggle} aria-expanded={showsAll} onClick={() => setShowsAll(!showsAll)}>
            <Icon name="rightward" size={12} />
            {t("concerns.more", { count: active.length - FIRST_ROWS })}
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
        <Deferred>{!row.stale && <UnevaluatedRules fsid={row.id} />}</Deferred>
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
  const { urgency, folded, planned, since, title } = concern;
  const details = [
    planned && t("concerns.planned", { work: planned }),
    concern.silence && t("concerns.silenced"),
    ...(concern.details ?? []),
  ].filter(Boolean);
  return (
    <li className={classes.concern} data-testid="concern">
      <StateMark tone={folded ? "quiet" : TONES[urgency]} icon={folded ? "info" : planned ? "clock" : undefined}>
        {t(`concerns.state.${folded ?? (planned ? "planned" : urgency)}`)}
      </StateMark>
      <div className={classes.text} title={[title, ...details].join("\n")}>
        <strong>{title}</strong>
        <p>
          {since && !folded && <time dateTime={since}>{t("concerns.since", { age: format.age(since, now) })}</time>}
          {details.length > 0 && <span>{details.join(" · ").replaceAll("`", "")}</span>}
        </p>
      </div>
      <div className={classes.actions}>
        <Deferred>
          <Suspense fallback={null}>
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

function actionOf({ topic, page: address, folded, planned, urgency }: Concern) {
  if (folded || planned || urgency === "unknown") return "show";
  if (address.includes("/incident/") || topic === "contact") return "diagnose";
  return topic === "finding" || topic === "connection" || address.includes("/health/") ? "fix" : "show";
}

/** A rule without values cannot fire, so the list may be incomplete. */
function UnevaluatedRules({ fsid }: { fsid: string }) {
  const { t } = useTranslation("overview");
  const rules = useQuery(overview.evaluations(fsid)).data?.data ?? [];
  const count = rules.filter(({ verdict }) => verdict.state === "unknown").length;
  if (count === 0) return null;
  return (
    <PageLink page="health" search={{ tab: "alerts" }} className={classes.unevaluated}>
      {t("concerns.unevaluated", { count })}
    </PageLink>
  );
}
