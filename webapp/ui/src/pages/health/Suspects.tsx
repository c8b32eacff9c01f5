import { useTranslation } from "react-i18next";
import { PageLink, useFsid } from "@/app/links";
import { CardButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { Moment } from "@/components/Moment";
import { HostLink } from "@/components/ObjectLink";
import { StateMark } from "@/components/StateMark";
import { useCanWrite } from "@/components/useCan";
import classes from "@/health/Health.module.css";
import type { Incident, Step, Suspect } from "./incidentData";
import { stepScope, takeStep } from "./incidentSheets";

const TONES = { strong: "err", moderate: "warn", weak: "quiet" } as const;
const OUTCOMES = {
  watching: "info",
  helped: "ok",
  helped_partly: "warn",
  did_not_help: "err",
  unknown: "quiet",
} as const;
const MOST_OSDS = 12;

function StepButton({ step, text, osds = [] }: { step: Step; text: string; osds?: number[] }) {
  const { t } = useTranslation("incidents");
  const { t: words } = useTranslation("orchestrator");
  const fsid = useFsid();
  if (!useCanWrite(stepScope(step))) return null;
  return <CardButton run={(from) => takeStep(fsid, step, { text, osds }, [t, words], from)}>{step.summary}</CardButton>;
}

export function SuspectsCard({ suspects, isOpen }: { suspects: Suspect[]; isOpen: boolean }) {
  const { t } = useTranslation("incidents");
  return (
    <Card title={t("suspects")}>
      <ol className={classes.list} aria-label={t("suspects")}>
        {suspects.map(
          ({ id, name, confidence, reasons, advice, step, host, osds, unchecked = [], is_current: isCurrent }) => (
            <li key={id} className={classes.check}>
              <div className={classes.head}>
                <StateMark tone={TONES[confidence]} strong wrap>
                  {t(`confidence.${confidence}`, { name })}
                </StateMark>
                {step && <StepButton step={step} text={reasons[0] ?? ""} osds={osds} />}
              </div>
              <div className={classes.body}>
                {reasons.map((reason) => (
                  <p key={reason}>{reason}</p>
                ))}
                {unchecked.length > 0 && (
                  <p>
                    <strong>{t("unchecked")}</strong> {unchecked.join(" ")}
                  </p>
                )}
                {isOpen && !isCurrent && <p>{t("passed")}</p>}
                <p>
                  <strong>{t("advice")}</strong> {advice}
                </p>
                <p className={classes.code}>
                  {host && <HostLink name={host} />}
                  {osds.slice(0, MOST_OSDS).map((osd) => (
                    <HostLink key={osd} name={`osd.${osd}`} />
                  ))}
                </p>
              </div>
            </li>
          ),
        )}
      </ol>
    </Card>
  );
}

export function StepsCard({ steps }: { steps: Incident["steps"] }) {
  const { t } = useTranslation("incidents");
  return (
    <Card title={t("steps")}>
      <ol className={classes.list} aria-label={t("steps")}>
        {steps.map(({ summary, noticed_at: noticedAt, outcome, undo }) => (
          <li key={noticedAt} className={classes.check}>
            <div className={classes.head}>
              <StateMark tone={OUTCOMES[outcome]} strong wrap>
                {summary}
              </StateMark>
              <Moment time={noticedAt} className={classes.since} />
              {undo && <StepButton step={undo} text={`${summary}: ${t(`outcome.${outcome}`)}`} />}
            </div>
            <div className={classes.body}>
              <p>{t(`outcome.${outcome}`)}</p>
            </div>
          </li>
        ))}
      </ol>
    </Card>
  );
}

export function RuledOutCard({ causes }: { causes: Incident["ruled_out"] }) {
  const { t } = useTranslation("incidents");
  return (
    <Card title={t("ruledOut")}>
      <ul className={classes.list} aria-label={t("ruledOut")}>
        {causes.map(({ id, name, reason }) => (
          <li key={id} className={classes.check}>
            <span className="calamari-break">
              <strong>{t("ruledOutName", { name })}</strong> {reason}
            </span>
          </li>
        ))}
      </ul>
    </Card>
  );
}

export function DamagedCard({ pgs }: { pgs: Incident["damaged"] }) {
  const { t } = useTranslation("incidents");
  return (
    <Card title={t("damaged")}>
      <ul className={classes.list} aria-label={t("damaged")}>
        {pgs.map(({ id, shards, repair_is_safe: isSafe, verdict, step }) => (
          <li key={id} className={classes.check}>
            <div className={classes.head}>
              <StateMark tone={isSafe ? "ok" : isSafe === null ? "quiet" : "err"} strong wrap>
                {id}: {verdict}
              </StateMark>
              {step && <StepButton step={step} text={verdict} />}
            </div>
            <div className={classes.body}>
              <PageLink page="pgs" id={id} />
              {shards.map(({ object, osd, shard, host, disk, errors, image, owner }) => (
                <p key={`${object} ${osd}`}>
                  {t(shard === null ? "replica" : "shard", {
                    object,
                    shard,
                    place: [`osd.${osd}`, host, disk].filter(Boolean).join(", "),
                    errors: errors.join(", "),
                  })}
                  {image && (
                    <span className="calamari-break">
                      <br />
                      <PageLink page="images" id={image} className="calamari-inlink">
                        {t("ofImage", { image })}
                      </PageLink>
                      {owner && ` · ${t("ofOwner", { owner })}`}
                    </span>
                  )}
                </p>
              ))}
            </div>
          </li>
        ))}
      </ul>
    </Card>
  );
}
