import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { formatDay, formatDuration, formatFull, formatMoment, formatZoned, secondsSince } from "./age";
import { formatBytes, formatRate } from "./bytes";
import { formatNumber, formatPercent } from "./numbers";

export type Format = ReturnType<typeof useFormat>;

/** All formats in the language of the page. */
export function useFormat() {
  const { i18n } = useTranslation();
  const locale = i18n.language;
  return useMemo(
    () => ({
      number: (value: number) => formatNumber(value, locale),
      percent: (ratio: number) => formatPercent(ratio, locale),
      bytes: (value: number) => formatBytes(value, locale),
      rate: (value: number) => formatRate(value, locale),
      /** Seconds as `3 min`. */
      duration: (seconds: number) => formatDuration(seconds, locale),
      /** How long ago, given `useNow()`. */
      age: (time: string | number, now: number) => formatDuration(secondsSince(time, now), locale),
      moment: formatMoment,
      full: formatFull,
      zoned: formatZoned,
      day: formatDay,
    }),
    [locale],
  );
}
