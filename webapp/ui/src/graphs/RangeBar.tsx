import { Switch } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { DateRange } from "./DateRange";
import classes from "./RangeBar.module.css";
import { RangeChoice } from "./RangeChoice";
import type { GraphRange } from "./useGraphRange";

/** Chooses which time all graphs show, and what is drawn besides. */
export function RangeBar({ range: state }: { range: GraphRange }) {
  const { t } = useTranslation("graph");
  const { range, choose } = state;
  return (
    <div className={classes.bar} role="group" aria-label={t("range.label")}>
      <RangeChoice range={range} choose={choose} />
      <DateRange key={`${range.from} ${range.until}`} range={range} choose={choose} />
      <Switch
        size="xs"
        label={t("range.compare")}
        checked={state.compare}
        onChange={(event) => state.setCompare(event.currentTarget.checked)}
      />
      <Switch
        size="xs"
        label={t("range.marks")}
        checked={state.marks}
        onChange={(event) => state.setMarks(event.currentTarget.checked)}
      />
    </div>
  );
}
