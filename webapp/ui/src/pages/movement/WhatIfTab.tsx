import { Button, Group, Stack, TextInput } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { useFsid } from "@/app/links";
import { Card } from "@/components/Card";
import { readForm } from "@/components/forms";
import { Hint } from "@/components/Hint";
import type { FormField } from "@/components/sheets";
import { StateMark } from "@/components/StateMark";
import { useFormat } from "@/format/useFormat";
import { type Goal, planQuery } from "./data";
import { Fills } from "./Fills";
import { findingsOf } from "./findings";

export function WhatIfTab() {
  const { t } = useTranslation(["movement", "common"]);
  const [fsid, format] = [useFsid(), useFormat()];
  const [values, setValues] = useState<Record<string, string>>({ count: "12", size: "16 TiB", device_class: "hdd" });
  const [goal, setGoal] = useState<Goal | null>(null);
  const plan = useQuery({
    ...planQuery(fsid, goal ?? { kind: "change" }),
    enabled: goal !== null,
    placeholderData: undefined,
  });
  const fields: FormField[] = [
    { name: "hosts", label: t("whatIf.hosts"), kind: "words" },
    { name: "count", label: t("whatIf.count"), kind: "integer", required: true },
    { name: "size", label: t("whatIf.size"), kind: "bytes", required: true },
    { name: "device_class", label: t("fills.class"), required: true },
    { name: "parent", label: t("whatIf.parent") },
    { name: "drain", label: t("whatIf.remove"), kind: "words" },
  ];
  const { parsed, faults } = readForm(fields, values);
  const [hosts, drain] = [parsed.hosts, parsed.drain].map((words) => (Array.isArray(words) ? words : [])) as [
    string[],
    string[],
  ];
  const ask = (event: FormEvent) => {
    event.preventDefault();
    const disks = { count: Number(parsed.count), size: Number(parsed.size), device_class: String(parsed.device_class) };
    const parent = parsed.parent ? String(parsed.parent) : null;
    setGoal({ kind: "change", drain, new_disks: hosts.map((host) => ({ host, parent, ...disks })) });
  };
  return (
    <div className="calamari-stack">
      <Card title={t("whatIf.question")}>
        <form onSubmit={ask}>
          <Stack gap="sm" align="flex-start">
            <Hint>{t("whatIf.help")}</Hint>
            <Group align="flex-start">
              {fields.map(({ name, label }) => (
                <TextInput
                  key={name}
                  size="xs"
                  label={label}
                  value={values[name] ?? ""}
                  error={faults[name] && t(`field.${faults[name]}`, { ns: "common" })}
                  onChange={(event) => setValues({ ...values, [name]: event.currentTarget.value })}
                />
              ))}
            </Group>
            <Button
              size="xs"
              type="submit"
              disabled={Object.keys(faults).length > 0 || hosts.length + drain.length === 0}
            >
              {t("whatIf.button")}
            </Button>
          </Stack>
        </form>
      </Card>
      {goal && (
        <Card title={t("whatIf.result")} query={plan} lines={8}>
          {(row) => (
            <Stack gap="xs">
              {findingsOf(row, t, format).map(({ key, tone, text }) => (
                <StateMark key={key} tone={tone === "unknown" ? "quiet" : tone} wrap>
                  {text}
                </StateMark>
              ))}
              <Fills osds={row.osds} />
            </Stack>
          )}
        </Card>
      )}
    </div>
  );
}
