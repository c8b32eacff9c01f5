import { Button, Skeleton } from "@mantine/core";
import type { UseQueryResult } from "@tanstack/react-query";
import i18next from "i18next";
import { useId, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Reply } from "@/api/client";
import { CodeBlock } from "@/components/CodeBlock";
import { problemText } from "@/components/problemText";
import { type Look, StateMark } from "@/components/StateMark";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import { Icon } from "@/icons";
import classes from "./Doctor.module.css";
import type { Link, Report } from "./queries";

const LINKS: Record<Link["state"], Look> = {
  ok: { tone: "ok", icon: "ok" },
  failed: { tone: "err", icon: "error" },
  unknown: { tone: "warn", icon: "question" },
  skipped: { tone: "quiet", icon: "clock" },
};

const VERDICTS: Record<Report["verdict"], Look> = {
  ok: { tone: "ok", icon: "ok" },
  failed: { tone: "err", icon: "error" },
  unknown: { tone: "warn", icon: "question" },
};

/** Links that have a name and an explanation in the catalogue; the agent may know more. */
const KNOWN = [
  "key",
  "contact",
  "module",
  "ceph_conf",
  "rados_binding",
  "keyring",
  "monitors",
  "authentication",
  "capabilities",
  "fsid",
  "admin_sockets",
  "management",
  "heartbeat",
  "watch_engine",
  "metrics",
] as const;

type Query = Pick<UseQueryResult<Reply<Report>>, "data" | "error" | "isPending" | "isFetching" | "refetch">;

interface Props {
  query: Query;
  /** Which host, for the names of buttons. */
  host: string;
  /** Hide passed checks by default. */
  brief?: boolean;
}

/** The checks from a host's minion key to its reports, with a fix for each failure. */
export function Doctor({ query, host, brief = false }: Props) {
  const { t } = useTranslation(["doctor", "common"]);
  const [all, setAll] = useState(!brief);
  const list = useId();
  const { data, error, isFetching, isPending, refetch } = query;
  const report = data?.data;
  const shown = report?.links.filter(({ state }) => all || state === "failed" || state === "unknown") ?? [];
  return (
    <div className={classes.doctor} aria-busy={isFetching}>
      <div className={classes.head}>
        <div className={classes.verdict} role="status" aria-label={isPending && isFetching ? t("running") : undefined}>
          {report && (
            <StateMark {...VERDICTS[report.verdict]} strong={!brief} wrap>
              {t(`verdict.${report.verdict}`)}
            </StateMark>
          )}
          {isFetching ? <span className="calamari-quiet">{t("running")}</span> : report && <Examined report={report} />}
        </div>
        <Button
          size="compact-sm"
          variant="default"
          leftSection={<Icon name="recovery" size={14} />}
          aria-label={t(report ? "againHost" : "runHost", { host })}
          // Disabled it would lose the focus.
          data-disabled={isFetching || undefined}
          onClick={() => {
            if (!isFetching) void refetch();
          }}
        >
          {t(report ? "again" : "run")}
        </Button>
      </div>
      {error && <p className={classes.failed}>{t("failed", { detail: problemText(error, i18next.t) })}</p>}
      {isPending && isFetching && <Skeleton height={brief ? 20 : 160} />}
      {shown.length > 0 && (
        <ol className={classes.links} id={list} aria-label={t("links", { host })}>
          {shown.map((link) => (
            <LinkItem key={`${link.name} ${link.message}`} link={link} />
          ))}
        </ol>
      )}
      {brief && report && (
        <button type="button" className={classes.more} aria-expanded={all} onClick={() => setAll(!all)}>
          {t(all ? "less" : "all", { count: report.links.length })}
        </button>
      )}
    </div>
  );
}

function LinkItem({ link }: { link: Link }) {
  const { t } = useTranslation("doctor");
  const known = KNOWN.find((name) => name === link.name);
  return (
    <li className={classes.link} data-state={link.state}>
      <div className={classes.state}>
        <StateMark {...LINKS[link.state]}>{t(`state.${link.state}`)}</StateMark>
      </div>
      <div className={classes.what}>
        <div>
          <strong>{known ? t(`link.${known}.name`) : link.name}</strong>
          {known && <span className="calamari-quiet"> {t(`link.${known}.means`)}</span>}
        </div>
        <div className="calamari-break">{link.message}</div>
        {link.fix && link.state !== "ok" && link.state !== "skipped" && (
          <div className={classes.fix}>
            <span className="calamari-quiet">{t("fix")}</span>
            <CodeBlock text={link.fix} label={t("fixOf", { link: known ? t(`link.${known}.name`) : link.name })} />
          </div>
        )}
      </div>
    </li>
  );
}

function Examined({ report }: { report: Report }) {
  const { t } = useTranslation("doctor");
  const format = useFormat();
  const now = useNow();
  if (!report.checked_at) return null;
  return <span className="calamari-quiet">{t("examined", { age: format.age(report.checked_at, now) })}</span>;
}
