import { Button } from "@mantine/core";
import { useVirtualizer } from "@tanstack/react-virtual";
import { useEffect, useRef } from "react";
import { useTranslation } from "react-i18next";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import { Icon } from "@/icons";
import classes from "./Events.module.css";
import type { LogRow } from "./log";

const TONES: Record<string, string> = { error: "err", sec: "warn", warn: "warn", debug: "quiet" };
/** Pixels from the end within which one is at the end. */
const NEAR = 24;

interface Props {
  rows: readonly LogRow[];
  /** New lines are scrolled to. */
  follow: boolean;
  onFollow: (follow: boolean) => void;
  withChannel: boolean;
}

/** Lines of a log, the newest at the end; only those on the screen are in the document. */
export function LogView({ rows, follow, onFollow, withChannel }: Props) {
  const { t } = useTranslation("events");
  const box = useRef<HTMLDivElement>(null);
  const virtualizer = useVirtualizer({
    count: rows.length,
    getScrollElement: () => box.current,
    estimateSize: () => 24,
    getItemKey: (at) => rows[at]!.id,
    overscan: 12,
  });
  const newest = rows.at(-1)?.id;
  useEffect(() => {
    if (follow && newest) virtualizer.scrollToIndex(rows.length - 1, { align: "end" });
  }, [follow, newest, rows.length, virtualizer]);
  // A person who scrolls back wants to read; one who comes to the end wants what follows.
  const moved = () => {
    requestAnimationFrame(() => {
      const { scrollTop, scrollHeight, clientHeight } = box.current ?? {
        scrollTop: 0,
        scrollHeight: 0,
        clientHeight: 0,
      };
      onFollow(scrollHeight - scrollTop - clientHeight < NEAR);
    });
  };
  return (
    <div className={classes.logFrame}>
      {/* The scroll handler detects whether the user reads or follows. */}
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-element-interactions */}
      <div
        ref={box}
        className={classes.log}
        role="log"
        aria-live="off"
        aria-label={t("log.title")}
        // Focusable, so that it can be scrolled with the keyboard.
        // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex
        tabIndex={0}
        onWheel={moved}
        onTouchMove={moved}
        onKeyUp={moved}
        onPointerUp={moved}
      >
        <ol style={{ height: virtualizer.getTotalSize() }}>
          {virtualizer.getVirtualItems().map(({ index, key, start }) => (
            <li
              key={key}
              ref={virtualizer.measureElement}
              data-index={index}
              style={{ transform: `translateY(${start}px)` }}
            >
              <Line row={rows[index]!} withChannel={withChannel} />
            </li>
          ))}
        </ol>
      </div>
      {!follow && (
        <Button
          className={classes.toEnd}
          size="compact-sm"
          variant="default"
          leftSection={<Icon name="down" size={14} />}
          onClick={() => {
            virtualizer.scrollToIndex(rows.length - 1, { align: "end" });
            onFollow(true);
          }}
        >
          {t("log.toEnd")}
        </Button>
      )}
    </div>
  );
}

function Line({ row: { stamp, who, channel, level, message }, withChannel }: { row: LogRow; withChannel: boolean }) {
  const { t } = useTranslation("events");
  const format = useFormat();
  const now = useNow();
  const known = (["debug", "info", "sec", "warn", "error"] as const).find((one) => one === level);
  return (
    <>
      <time dateTime={stamp ?? undefined} title={stamp ? format.full(stamp) : undefined}>
        {format.moment(stamp, now)}
      </time>
      <span className={classes.level} data-tone={TONES[level]}>
        {known ? t(`level.${known}`) : level}
      </span>
      <span className={classes.who}>{withChannel ? t("log.who", { who, channel }) : who}</span>
      <span className={classes.message}>{message}</span>
    </>
  );
}
