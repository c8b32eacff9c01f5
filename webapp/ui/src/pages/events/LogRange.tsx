import { TextInput } from "@mantine/core";
import { type ChangeEvent, useEffect, useRef } from "react";
import { useTranslation } from "react-i18next";
import { CardButton } from "@/components/buttons";
import classes from "./Events.module.css";

/** Without it a year has six digits, and whoever types goes on in it. */
const LAST = "9999-12-31T23:59";

interface Props {
  /** Moments as ISO 8601, as the address has them; empty: without an end on that side. */
  since: string;
  until: string;
  choose: (range: { since?: string; until?: string }) => void;
}

/** From when and until when, in the time of whoever looks. */
export function LogRange({ since, until, choose }: Props) {
  const { t } = useTranslation("events");
  return (
    <div className={classes.moments} role="group" aria-label={t("log.range")}>
      <Moment label={t("log.since")} moment={since} onMoment={(next) => choose({ since: next })} />
      <Moment label={t("log.until")} moment={until} onMoment={(next) => choose({ until: next })} />
      {(since || until) && <CardButton run={() => choose({ since: "", until: "" })}>{t("log.allTimes")}</CardButton>}
    </div>
  );
}

function Moment({ label, moment, onMoment }: { label: string; moment: string; onMoment: (moment: string) => void }) {
  const field = useRef<HTMLInputElement>(null);
  // What is being typed is the field's own; it follows when another moment was chosen elsewhere.
  useEffect(() => {
    if (field.current && written(field.current.value) !== moment) field.current.value = local(moment);
  }, [moment]);
  const changed = ({ currentTarget: { value, validity } }: ChangeEvent<HTMLInputElement>) => {
    // While a date is typed it is no date, or one of the year 2.
    if (!validity.badInput && (value === "" || value >= "2000")) onMoment(written(value));
  };
  return (
    <label className={classes.moment}>
      {label}
      <TextInput
        ref={field}
        size="xs"
        type="datetime-local"
        max={LAST}
        defaultValue={local(moment)}
        onChange={changed}
      />
    </label>
  );
}

/** What such a field says, as ISO 8601; empty for what is no moment. */
export function written(value: string): string {
  const at = new Date(value);
  return Number.isNaN(at.getTime()) ? "" : at.toISOString();
}

/** An ISO moment as such a field writes it; empty for what is none. */
export function local(moment: string): string {
  const at = new Date(moment);
  if (Number.isNaN(at.getTime())) return "";
  return new Date(at.getTime() - at.getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
}
