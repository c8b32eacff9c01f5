import { Button, CopyButton, SegmentedControl } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useCallback, useState } from "react";
import { useTranslation } from "react-i18next";
import { PageLink, useFsid } from "@/app/links";
import { choice, text, useUrlState } from "@/app/urlState";
import { PageButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { FilterInput } from "@/components/FilterInput";
import { Icon } from "@/icons";
import classes from "./Events.module.css";
import { asText, CHANNELS, download, found, LEVELS, type LogRow, logQuery, MOST_LINES } from "./log";
import { LogRange } from "./LogRange";
import { LogView } from "./LogView";

const SEARCH = {
  channel: choice(CHANNELS, "cluster"),
  level: choice(LEVELS, "info"),
  text: text(),
  since: text(),
  until: text(),
};

/** The end of Ceph's own log, and every new line as it is written. */
export function LogTab() {
  const { t } = useTranslation("events");
  const [{ channel, level, since, until }, set] = useUrlState(SEARCH);
  const query = useQuery(logQuery(useFsid(), channel, level, since, until));
  return (
    // The range stays while other lines are fetched: somebody may be typing it.
    <Card
      title={t("log.title")}
      titleHidden
      query={query}
      lines={10}
      actions={<LogRange since={since} until={until} choose={set} />}
    >
      {(rows) => <Log key={`${channel} ${level} ${since} ${until}`} rows={rows} refetch={() => void query.refetch()} />}
    </Card>
  );
}

function Log({ rows, refetch }: { rows: LogRow[]; refetch: () => void }) {
  const { t } = useTranslation("events");
  const [{ channel, level, text: words, since, until }] = useUrlState(SEARCH);
  /** What was there when it was paused; null while it runs. */
  const [held, setHeld] = useState<LogRow[] | null>(null);
  const [follow, setFollow] = useState(true);
  const shown = found(held ?? rows, words);
  const last = held?.at(-1)?.id;
  const waiting = held ? rows.length - 1 - rows.findLastIndex(({ id }) => id === last) : 0;
  const run = () => {
    setHeld(null);
    setFollow(true);
  };
  const onFollow = useCallback((on: boolean) => setFollow(on), []);
  return (
    <>
      <div className={classes.tools}>
        <Filters />
        <PageButton icon={held ? "play" : "clock"} run={() => (held ? run() : setHeld(rows))}>
          {t(held ? "log.resume" : "log.pause")}
        </PageButton>
        <CopyButton value={asText(shown)}>
          {({ copied, copy }) => (
            <Button
              size="xs"
              variant="default"
              leftSection={<Icon name={copied ? "ok" : "copy"} size={14} />}
              onClick={copy}
            >
              {t(copied ? "log.copied" : "log.copy")}
            </Button>
          )}
        </CopyButton>
        <PageButton icon="download" disabled={shown.length === 0} run={() => download(shown, channel)}>
          {t("log.download")}
        </PageButton>
        <span className={classes.count} role="status">
          {held ? t("log.waiting", { count: waiting }) : t("log.lines", { count: shown.length })}
        </span>
      </div>
      {(since || until) && rows.length >= MOST_LINES && (
        <p className={classes.note}>{t("log.cut", { count: rows.length })}</p>
      )}
      {level === "debug" && (
        <p className={classes.note}>
          {t("log.debugNote")}
          <Button size="compact-xs" variant="default" onClick={refetch}>
            {t("log.read")}
          </Button>
        </p>
      )}
      {(channel === "audit" || channel === "*") && (
        <p className={classes.note}>
          {t("log.auditNote")}
          <PageLink page="admin" search={{ tab: "audit" }}>
            {t("log.auditTrail")}
          </PageLink>
        </p>
      )}
      {shown.length === 0 ? (
        <p className={classes.note}>
          {t(rows.length > 0 ? "log.noMatch" : since || until ? "log.noneThen" : "log.empty")}
        </p>
      ) : (
        <LogView rows={shown} follow={follow && !held} onFollow={onFollow} withChannel={channel === "*"} />
      )}
    </>
  );
}

function Filters() {
  const { t } = useTranslation("events");
  const [{ channel, level, text: words }, set] = useUrlState(SEARCH);
  return (
    <>
      <FilterInput
        className={classes.find}
        aria-label={t("log.filter")}
        placeholder={t("log.filterHint")}
        leftSection={<Icon name="search" size={14} />}
        value={words}
        onValue={(next) => set({ text: next })}
        data-filter
      />
      <SegmentedControl
        size="xs"
        aria-label={t("log.channel")}
        value={channel}
        onChange={(value) => set({ channel: value as typeof channel })}
        data={CHANNELS.map((value) => ({ value, label: t(`channel.${value === "*" ? "all" : value}`) }))}
      />
      <SegmentedControl
        size="xs"
        aria-label={t("log.level")}
        value={level}
        onChange={(value) => set({ level: value as typeof level })}
        data={LEVELS.map((value) => ({ value, label: t(`level.${value}`) }))}
      />
    </>
  );
}
