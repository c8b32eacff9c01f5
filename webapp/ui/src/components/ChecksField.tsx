import { Checkbox, Input } from "@mantine/core";
import { Hint } from "./Hint";
import classes from "./Sheet.module.css";
import type { FormField } from "./sheets";

export interface ChoiceProps {
  field: FormField;
  /** The chosen ones, in the order in which they were chosen, with spaces between. */
  value: string;
  error: string | undefined;
  onChange: (value: string) => void;
}

export function toggled(chosen: string[], value: string, on: boolean): string {
  return (on ? [...chosen, value] : chosen.filter((one) => one !== value)).join(" ");
}

/** Several out of a list that is known. */
export function ChecksField({ field, value, error, onChange }: ChoiceProps) {
  const { name, label, help, options = [] } = field;
  const chosen = value.split(" ").filter(Boolean);
  const groups = [...new Set(options.map(({ group }) => group ?? ""))];
  return (
    <Input.Wrapper
      className={classes.wide}
      label={label}
      labelElement="div"
      description={help}
      error={error}
      role="group"
      aria-label={label}
    >
      {groups.map((group) => (
        <div key={group} role="group" aria-label={group || label} className={classes.choices}>
          {group && <Hint>{group}</Hint>}
          {options
            .filter((option) => (option.group ?? "") === group)
            .map((option) => (
              <Checkbox
                key={option.value}
                size="xs"
                name={name}
                label={option.label}
                checked={chosen.includes(option.value)}
                onChange={(event) => onChange(toggled(chosen, option.value, event.currentTarget.checked))}
              />
            ))}
        </div>
      ))}
    </Input.Wrapper>
  );
}
