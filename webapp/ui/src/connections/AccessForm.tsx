import { Alert, Button, FileButton, Group, SegmentedControl, Textarea, TextInput } from "@mantine/core";
import { type FormEvent, type ReactNode, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { ApiProblem } from "@/api/problem";
import { isRookExport } from "@/api/rookExport";
import { Outdated } from "@/api/seen";
import { DialogFooter } from "@/components/DialogFooter";
import { Hint } from "@/components/Hint";
import { problemText } from "@/components/problemText";
import { refusalText } from "@/components/useSend";
import classes from "./Connections.module.css";
import type { ConnectionRow } from "./data";
import { type Fault, faultOf, type Field, type Given, givenIn } from "./input";
import { Fix } from "./marks";

const WAYS = { fields: ["mon_host", "key"], files: ["ceph_conf", "keyring"] } as const;
type Way = keyof typeof WAYS;

/** As in the API; bytes. */
const LARGEST_FILE = 256 * 1024;
const DEFAULT_USER = "client.calamari";

interface Props {
  /** The connection that is changed. Without it, the monitors and the key are required. */
  present?: ConnectionRow;
  button: string;
  send: (given: Given) => Promise<void>;
  /** Given where the form is in a dialog. */
  onCancel?: () => void;
}

/**
 * The monitors and the key of a connection, typed or from a ceph.conf and a keyring.
 *
 * This is no `openForm`, whose values get into attributes, query keys and the cache of mutations. Here the inputs
 * are uncontrolled and are read only to be sent, so the key is gone when the form is.
 */
export function AccessForm({ present, button, send, onCancel }: Props) {
  const { t } = useTranslation("connections");
  const { t: common } = useTranslation();
  const form = useRef<HTMLFormElement>(null);
  const [way, setWay] = useState<Way>("fields");
  const [fault, setFault] = useState<Fault | null>(null);
  const [busy, setBusy] = useState(false);
  const input = (name: Field) => form.current?.querySelector<HTMLInputElement>(`[name=${name}]`);

  function blame(found: Fault) {
    setFault(found);
    if (found.field) input(found.field)?.focus();
  }

  async function submit(event: FormEvent<HTMLFormElement>) {
    event.preventDefault();
    if (busy) return;
    const given = givenIn(new FormData(event.currentTarget), present);
    const hasExport = WAYS[way].some((name) => isRookExport(given[name]));
    const missing = present || hasExport ? undefined : WAYS[way].find((name) => !given[name]);
    if (missing) return blame({ field: missing, message: common("field.required") });
    setFault(null);
    setBusy(true);
    try {
      await send(given);
    } catch (error) {
      if (error instanceof Outdated) blame({ message: t("change.outdated", { why: refusalText(error, common) }) });
      else if (error instanceof ApiProblem && !error.temporary)
        blame(faultOf(error, (name) => input(name)?.matches(":enabled") === true));
      else blame({ message: problemText(error, common) });
    }
    setBusy(false);
  }

  async function fill(name: Field, file: File) {
    if (file.size > LARGEST_FILE) return blame({ field: name, message: t("form.tooLarge") });
    const text = await file.text().catch(() => null);
    if (text === null) return blame({ field: name, message: t("form.unreadable") });
    input(name)!.value = text;
    setFault(null);
  }

  const said = fault?.cause ? common("error.other", { detail: fault.message, code: fault.cause }) : fault?.message;
  const fix = fault?.fix && <Fix fix={fault.fix} of={fault.cause ?? ""} />;
  const props = (name: Field, required = false) => ({
    name,
    label: t(`form.${name}.label`),
    description: t(`form.${name}.help`),
    required: required && !present,
    error: fault?.field === name && said,
    errorProps: { role: "alert", fz: "sm" },
    autoComplete: "off",
    spellCheck: false,
  });
  const withFix = (name: Field, field: ReactNode) => (
    <div>
      {field}
      {fault?.field === name && fix}
    </div>
  );
  const refusal = fault && !fault.field && (
    <Alert color="red" variant="light" role="alert">
      {said}
      {fix}
    </Alert>
  );
  const remark = t(busy ? "form.trying" : "form.stored");
  return (
    // With the default method, a submit that no script prevents would put the key into the address.
    <form ref={form} method="post" onSubmit={(event) => void submit(event)} noValidate className="calamari-stack">
      <div>
        <SegmentedControl
          size="xs"
          aria-label={t("form.way")}
          value={way}
          onChange={(value) => {
            setWay(value as Way);
            setFault(null);
          }}
          data={(["fields", "files"] as const).map((value) => ({ value, label: t(`form.${value}`) }))}
        />
      </div>
      <fieldset className={classes.fields} hidden={way !== "fields"} disabled={way !== "fields"}>
        {withFix("mon_host", <TextInput {...props("mon_host", true)} defaultValue={present?.mon_host} />)}
        {withFix("key", <TextInput {...props("key", true)} type="password" autoComplete="new-password" />)}
      </fieldset>
      <fieldset className={classes.fields} hidden={way !== "files"} disabled={way !== "files"}>
        {WAYS.files.map((name) => (
          <div key={name}>
            {withFix(name, <Textarea {...props(name, true)} rows={4} classNames={{ input: classes.text }} />)}
            <ChooseFile label={t(`form.${name}.choose`)} onFile={(file) => void fill(name, file)} />
          </div>
        ))}
      </fieldset>
      <div className={classes.pair}>
        <TextInput {...props("user")} defaultValue={present?.user} placeholder={DEFAULT_USER} />
        <TextInput {...props("name")} defaultValue={present?.name} />
      </div>
      {onCancel ? (
        <DialogFooter
          remark={remark}
          cancel={{ label: common("cancel"), run: onCancel }}
          submit={{ label: button, loading: busy }}
        >
          {refusal}
        </DialogFooter>
      ) : (
        <>
          {refusal}
          <Group justify="flex-end">
            <Hint role="status" flex="1 1 14rem">
              {remark}
            </Hint>
            <Button type="submit" loading={busy}>
              {button}
            </Button>
          </Group>
        </>
      )}
    </form>
  );
}

/** It keeps no reference to the file, so the same one can be chosen again. */
function ChooseFile({ label, onFile }: { label: string; onFile: (file: File) => void }) {
  const reset = useRef<() => void>(null);
  return (
    <FileButton
      resetRef={reset}
      onChange={(file) => {
        if (file) onFile(file);
        reset.current?.();
      }}
    >
      {({ onClick }) => (
        <Button size="compact-sm" variant="default" mt={6} onClick={onClick}>
          {label}
        </Button>
      )}
    </FileButton>
  );
}
