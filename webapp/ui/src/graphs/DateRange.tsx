import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { Button, TextInput } from "@mantine/core";
import { readStart, writeStart } from "@/format/startTime";
import { absolute, resolve, seconds, type TimeRange } from "./range";
import classes from "./RangeBar.module.css";

/** Chooses a range by its first and last minute, in the browser's zone. Give it the range as its key. */
export function DateRange({ range, choose }: { range: TimeRange; choose: (range: TimeRange) => void }) {
  const { t } = useTranslation("graph");
  const [shown] = useState(() => resolve(range, seconds()));
  const [problem, setProblem] = useState<"unreadable" | "reversed" | null>(null);
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const fields = new FormData(event.currentTarget);
    const from = secondsOf(String(fields.get("from")), "00:00");
    const until = Math.min(secondsOf(String(fields.get("until")), "23:59"), seconds());
    const found = Number.isNaN(from + until) ? "unreadable" : from >= until ? "reversed" : null;
    setProblem(found);
    if (!found) choose(absolute(from, until));
  };
  return (
    <form className={classes.dates} onSubmit={submit}>
      {(["from", "until"] as const).map((end) => (
        <label key={end}>
          {t(`range.${end}`)}
          <TextInput
            name={end}
            size="xs"
            w="8.5rem"
            error={problem !== null}
            defaultValue={shown ? writeStart(new Date(shown[end] * 1000)) : ""}
          />
        </label>
      ))}
      <Button type="submit" size="compact-sm" variant="default">
        {t("range.show")}
      </Button>
      {problem && <span role="alert">{t(`range.${problem}`)}</span>}
    </form>
  );
}

/** Returns seconds since 1970, or NaN. A date alone means its `timeOfDay`. */
function secondsOf(typed: string, timeOfDay: string): number {
  const text = typed.trim();
  const time = readStart(/^\d{4}-\d\d-\d\d$/.test(text) ? `${text} ${timeOfDay}` : text);
  return time.endsWith("Z") ? Math.max(0, Date.parse(time) / 1000) : Number.NaN;
}
