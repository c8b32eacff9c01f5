import { Button, Text } from "@mantine/core";
import { useTranslation } from "react-i18next";
import type { Outdated } from "@/api/seen";
import { idOf } from "@/api/shown";
import { writeBytes } from "@/format/bytes";
import classes from "./Sheet.module.css";
import type { FormField } from "./sheets";

interface Props {
  outdated: Outdated;
  /** Of the form, for their labels. */
  fields?: FormField[];
  /** Absent if the dialog has to be opened again. */
  onAccept?: () => void;
}

/** What has changed in a dialog's object since the page showed it. */
export function OutdatedNote({ outdated, fields, onAccept }: Props) {
  const { t } = useTranslation();
  const { object, changes, present } = outdated;
  const name = String(present?.row.name ?? present?.row.username ?? idOf(object));

  function linesOf(field: string, value: unknown): string[] {
    if (value === null || value === undefined || value === "") return ["–"];
    if (typeof value === "boolean") return [t(value ? "outdated.yes" : "outdated.no")];
    // The size of a pool counts replicas.
    if (typeof value === "number" && value >= 1024 && /(size|bytes)$/.test(field)) return [writeBytes(value)];
    if (Array.isArray(value) && value.every((one) => typeof one !== "object")) return [value.join(", ") || "–"];
    return indented(value).split("\n");
  }

  return (
    <div role="alert" className={classes.checks} data-tone="err" data-testid="outdated">
      <h3 className={classes.heading}>{t(present ? "outdated.title" : "outdated.gone", { name })}</h3>
      {changes.length > 0 && (
        <table className={classes.differences}>
          <thead>
            <tr>
              <th scope="col">{t("outdated.field")}</th>
              <th scope="col">{t("outdated.before")}</th>
              <th scope="col">{t("outdated.now")}</th>
            </tr>
          </thead>
          <tbody>
            {changes.map(({ field, before, now }) => {
              const [was, is] = withoutCommonEnds(linesOf(field, before), linesOf(field, now));
              return (
                <tr key={field}>
                  <th scope="row">{fields?.find((one) => one.name === field)?.label ?? field}</th>
                  <td>{was}</td>
                  <td>{is}</td>
                </tr>
              );
            })}
          </tbody>
        </table>
      )}
      <div className={classes.alternative}>
        <Text size="sm">
          {t(onAccept ? "outdated.independent" : present ? "outdated.reopen" : "outdated.notApplied")}
        </Text>
        {onAccept && (
          <Button size="compact-sm" variant="default" onClick={onAccept}>
            {t("outdated.accept")}
          </Button>
        )}
      </div>
    </div>
  );
}

/** A policy is JSON in a string. */
function indented(value: unknown): string {
  if (typeof value !== "string") return JSON.stringify(value, null, 1);
  try {
    return value.startsWith("{") ? indented(JSON.parse(value)) : value;
  } catch {
    return value;
  }
}

/** Of two documents, the lines that differ, and one line around them. */
function withoutCommonEnds(a: string[], b: string[]): string[] {
  const most = Math.min(a.length, b.length);
  let [head, tail] = [0, 0];
  while (head < most && a[head] === b[head]) head += 1;
  while (head + tail < most && a.at(-1 - tail) === b.at(-1 - tail)) tail += 1;
  return [a, b].map(
    (lines) =>
      `${head > 1 ? "…\n" : ""}${lines.slice(Math.max(head - 1, 0), lines.length - tail + 1).join("\n")}${tail > 1 ? "\n…" : ""}`,
  );
}
