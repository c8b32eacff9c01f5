import { NativeSelect, Switch, Text, Textarea, TextInput } from "@mantine/core";
import { type ComponentProps, type FormEvent, type ReactNode, useId, useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import { isDemand } from "@/api/risks";
import type { Seen } from "@/api/seen";
import { parseBytes, writeBytes } from "@/format/bytes";
import { formatNumber } from "@/format/numbers";
import { ChecksField } from "./ChecksField";
import { Equivalent } from "./Equivalent";
import { changedOnly, type Fault, readForm } from "./forms";
import { MatrixField } from "./MatrixField";
import { LAST } from "./MomentInput";
import { useRisks } from "./Risks";
import classes from "./Sheet.module.css";
import { SheetEnd, useChecks, useImpact } from "./SheetEnd";
import { type FieldValue, type Form, type FormField, openSheet } from "./sheets";
import { useSend } from "./useSend";

/** A form's fields with their errors: validated here immediately, and by the server on submit. */
export function FormBody({ form, seen, lock }: { form: Form; seen: Seen; lock?: ReactNode }) {
  const { t } = useTranslation();
  const [values, setValues] = useState(form.initial);
  const [faults, setFaults] = useState<Record<string, Fault>>({});
  /** The server's errors at a field hold only while it has the value that was sent. */
  const [sent, setSent] = useState(form.initial);
  const results = useChecks(form.checks);
  const fields = form.fields.filter((field) => !field.when || field.when(values));
  const { parsed: all, faults: found } = useMemo(() => readForm(form.fields, values), [form, values]);
  const parsed = form.changesOnly ? changedOnly(form, all) : all;
  const valid = Object.keys(found).length === 0;
  const action = valid ? form.action(parsed, values) : null;
  const confirmation = valid ? form.confirm?.(parsed, values) : undefined;
  const edits = form.edits ?? action?.method === "PATCH";
  const changed = form.changesOnly
    ? Object.keys(parsed).length > 0
    : !edits || JSON.stringify(all) !== JSON.stringify(readForm(form.fields, form.initial).parsed);
  const send = useSend(form, seen, action ? [action] : []);
  const actions = action && changed && !confirmation ? [action] : [];
  const impact = useImpact(form, actions);
  const acceptance = useRisks(actions, [...results.list, ...impact.list], send.error);

  function submit(event: FormEvent<HTMLFormElement>) {
    event.preventDefault();
    setFaults(found);
    setSent(values);
    // A half-typed date has no value, and would pass for an empty field.
    const dates = event.currentTarget.querySelectorAll<HTMLInputElement>("[type=datetime-local]");
    if (![...dates].every((date) => date.reportValidity())) return;
    if (confirmation) openSheet(confirmation);
    else if (action)
      send.mutate({
        actions: acceptance.actions,
        headline: form.headline(parsed, values),
        undo: form.undo?.(parsed, values),
      });
    else {
      const name = fields.find((field) => found[field.name])?.name;
      event.currentTarget.querySelector<HTMLElement>(`[name="${name}"]`)?.focus();
    }
  }

  function set(name: string, value: FieldValue) {
    setValues((known) => ({ ...known, [name]: value }));
    setFaults(({ [name]: _gone, ...rest }) => rest);
  }

  function message(name: string): string | undefined {
    const fault = found[name] === "taken" ? "taken" : faults[name];
    if (fault) return t(`field.${fault}`);
    if (values[name] !== sent[name]) return undefined;
    const errors = (!isDemand(send.error) && send.error?.errors) || {};
    const here = Object.entries(errors).filter(([key]) => key === name || key.startsWith(`${name}.`));
    return here.flatMap(([, messages]) => messages).join(" ") || undefined;
  }

  const draw = (list: FormField[], first: boolean) => (
    <div className={classes.fields}>
      {list.map((field, at) => (
        <Field
          key={field.name}
          field={field}
          value={values[field.name] ?? ""}
          error={message(field.name)}
          autofocus={first && at === 0}
          onChange={(value) => set(field.name, value)}
        />
      ))}
    </div>
  );
  const advanced = fields.filter((field) => field.advanced);
  return (
    <form onSubmit={submit} noValidate>
      <div className="calamari-stack">
        {form.text && <Text component="div">{form.text}</Text>}
        {draw(
          fields.filter((field) => !field.advanced),
          true,
        )}
        {advanced.length > 0 && (
          <details className={classes.more} open={advanced.some(({ name }) => message(name)) || undefined}>
            <summary>{t("field.more")}</summary>
            <div>{draw(advanced, false)}</div>
          </details>
        )}
        <SheetEnd
          open={form}
          results={results}
          impact={impact}
          send={send}
          acceptance={acceptance}
          lock={lock}
          isUnchanged={valid && !changed}
          faultyLabels={fields.filter(({ name }) => message(name)).map(({ label }) => label)}
          fields={new Set(fields.map(({ name }) => name))}
        >
          {actions.length > 0 && <Equivalent actions={acceptance.actions} />}
        </SheetEnd>
      </div>
    </form>
  );
}

interface FieldProps {
  field: FormField;
  value: FieldValue;
  error: string | undefined;
  autofocus: boolean;
  onChange: (value: FieldValue) => void;
}

function Field({ field, value, error, autofocus, onChange }: FieldProps) {
  const { name, label, kind = "text", help, required, options, placeholder } = field;
  const common = {
    name,
    label,
    description: help,
    error,
    required,
    placeholder,
    "data-autofocus": autofocus || undefined,
  };
  const text = {
    ...common,
    value: String(value),
    autoComplete: "off",
    spellCheck: false,
    onChange: (event: { currentTarget: { value: string } }) => onChange(event.currentTarget.value),
  };
  switch (kind) {
    case "select":
      return (
        <NativeSelect
          {...common}
          value={String(value)}
          data={options ?? []}
          onChange={(event) => onChange(event.currentTarget.value)}
        />
      );
    case "switch":
      return (
        <Switch
          {...common}
          required={undefined}
          checked={value === true}
          onChange={(event) => onChange(event.currentTarget.checked)}
        />
      );
    case "checks":
      return <ChecksField field={field} value={String(value)} error={error} onChange={onChange} />;
    case "matrix":
      return <MatrixField field={field} value={String(value)} error={error} onChange={onChange} />;
    case "area":
      return <Textarea {...text} className={classes.wide} autosize minRows={3} maxRows={16} />;
    case "code": {
      // Errors name lines, so lines are numbered and do not wrap.
      const numbers = text.value
        .split("\n")
        .map((_, at) => at + 1)
        .join("\n");
      return (
        <Textarea
          {...text}
          className={classes.wide}
          classNames={{ input: classes.code, section: classes.numbers }}
          wrap="off"
          rows={Math.max(6, text.value.split("\n").length + 1)}
          leftSection={<span aria-hidden="true">{numbers}</span>}
          leftSectionWidth={44}
        />
      );
    }
    case "password":
      return <TextInput {...text} type="password" autoComplete="new-password" />;
    case "moment":
      return <TextInput {...text} type="datetime-local" max={LAST} />;
    case "bytes":
      return <SizeInput {...text} />;
    case "integer":
      return <TextInput {...text} inputMode="numeric" />;
    case "number":
      return <TextInput {...text} inputMode="decimal" />;
    default:
      return <SuggestingInput {...text} suggestions={field.suggestions} />;
  }
}

/** Shows below the field how its text is understood. */
function SizeInput(props: ComponentProps<typeof TextInput>) {
  const { t, i18n } = useTranslation();
  const size = parseBytes(String(props.value));
  const understood = size
    ? t("field.understood", { size: writeBytes(size), bytes: formatNumber(size, i18n.language, 0) })
    : t("field.units");
  return (
    <div>
      <TextInput {...props} />
      {!props.error && (
        <Text size="xs" mt={4} className="calamari-quiet" aria-live="polite">
          {understood}
        </Text>
      )}
    </div>
  );
}

function SuggestingInput({
  suggestions,
  ...rest
}: ComponentProps<typeof TextInput> & { suggestions?: readonly string[] }) {
  const id = useId();
  if (!suggestions?.length) return <TextInput {...rest} />;
  return (
    <>
      <TextInput {...rest} list={id} />
      <datalist id={id}>
        {suggestions.map((one) => (
          <option key={one} value={one} />
        ))}
      </datalist>
    </>
  );
}
