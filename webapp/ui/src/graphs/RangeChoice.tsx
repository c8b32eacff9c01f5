import { SegmentedControl } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { CardButton } from "@/components/buttons";
import classes from "./RangeBar.module.css";
import { isLive, PRESETS, seconds, shifted, type TimeRange, widened } from "./range";

/** The name of the preset that a range is; "" when it is none. */
export function presetOf(range: TimeRange): string {
  return isLive(range) && (PRESETS as readonly string[]).includes(range.from) ? range.from : "";
}

/** Chooses a stretch of time: one that ends now, or the one before, after or around it. */
export function RangeChoice({ range, choose }: { range: TimeRange; choose: (range: TimeRange) => void }) {
  const { t } = useTranslation("graph");
  return (
    <>
      <SegmentedControl
        size="xs"
        aria-label={t("range.last")}
        value={presetOf(range)}
        onChange={(from) => choose({ from, until: "now" })}
        data={PRESETS.map((one) => ({ value: one, label: t(`range.preset.${one.slice(1) as "1h"}`) }))}
      />
      <div className={classes.steps}>
        <CardButton run={() => choose(shifted(range, seconds(), -1))}>{t("range.earlier")}</CardButton>
        <CardButton disabled={isLive(range)} run={() => choose(shifted(range, seconds(), 1))}>
          {t("range.later")}
        </CardButton>
        <CardButton run={() => choose(widened(range, seconds()))}>{t("range.wider")}</CardButton>
      </div>
    </>
  );
}
