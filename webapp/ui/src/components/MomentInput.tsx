import { TextInput } from "@mantine/core";
import { type ChangeEvent, useEffect, useRef } from "react";
import classes from "./MomentInput.module.css";

/** Without it a year has six digits, and whoever types goes on in it. */
export const LAST = "9999-12-31T23:59";

/** A date and time in the zone of whoever looks. `moment` is ISO 8601, or empty. */
export function MomentInput({
  label,
  moment,
  onMoment,
}: {
  label: string;
  moment: string;
  onMoment: (moment: string) => void;
}) {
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
