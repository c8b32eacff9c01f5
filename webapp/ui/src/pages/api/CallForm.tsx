import { Button, Text, Textarea, TextInput } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { asCurl, asPython } from "@/api/action";
import { queries } from "@/api/queries";
import { PREFIX, serverUrl } from "@/base";
import { Card } from "@/components/Card";
import { CodeBlock } from "@/components/CodeBlock";
import { Hint } from "@/components/Hint";
import { useFormat } from "@/format/useFormat";
import type { Operation } from "./schema";

/** Longer responses are truncated: a browser is slow with megabytes of text. */
const SHOWN = 100_000;

interface Answer {
  status: number;
  text: string;
  size: number;
}

/** One API call: its parameters, command line and, if it is read-only, its response. */
export function CallForm({ operation }: { operation: Operation }) {
  const { t } = useTranslation("api");
  const format = useFormat();
  const fsid = useQuery(queries.clusters()).data?.data[0]?.id ?? "";
  const [given, setGiven] = useState<Record<string, string>>({});
  const [body, setBody] = useState("{}");
  const [answer, setAnswer] = useState<Answer | null>(null);
  const [busy, setBusy] = useState(false);
  const reads = operation.method === "GET";
  const value = (name: string) => given[name] ?? (name === "fsid" ? fsid : "");
  const path = fill(operation, value);
  const call = { method: operation.method, path, body: reads ? undefined : parse(body) };
  const server = serverUrl();

  async function send(event: FormEvent) {
    event.preventDefault();
    if (!reads) return;
    setBusy(true);
    try {
      const response = await fetch(PREFIX + path, {
        credentials: "same-origin",
        headers: { Accept: "application/json" },
      });
      const text = await response.text();
      setAnswer({ status: response.status, text: pretty(text), size: text.length });
    } catch (error) {
      setAnswer({ status: 0, text: String(error), size: 0 });
    }
    setBusy(false);
  }

  return (
    <Card title={operation.key.replace("/api/v2/", "")}>
      <form onSubmit={send} className="calamari-stack">
        <Text size="sm">{operation.description || operation.summary}</Text>
        {operation.parameters.map((one) => (
          <TextInput
            key={`${one.in} ${one.name}`}
            size="xs"
            label={one.name}
            description={one.description}
            required={one.required}
            value={value(one.name)}
            onChange={(event) => {
              const text = event.currentTarget.value;
              setGiven((known) => ({ ...known, [one.name]: text }));
            }}
            autoComplete="off"
            spellCheck={false}
          />
        ))}
        {!reads && (
          <>
            <Textarea
              label={t("explorer.body")}
              value={body}
              onChange={(event) => setBody(event.currentTarget.value)}
              autosize
              minRows={3}
              maxRows={12}
              spellCheck={false}
            />
            {operation.fields.length > 0 && (
              <ul className="calamari-plain">
                {operation.fields.map((one) => (
                  <li key={one.name}>
                    <span className="calamari-code">
                      {one.name}
                      {one.required && " *"}
                    </span>{" "}
                    <span className="calamari-quiet">{[one.type, one.description].filter(Boolean).join(" · ")}</span>
                  </li>
                ))}
              </ul>
            )}
          </>
        )}
        <div>
          <Text size="sm" fw={600}>
            {t("explorer.typed")}
          </Text>
          <CodeBlock text={asCurl(call, server)} label={t("recorder.curl")} />
        </div>
        <CodeBlock text={asPython([call], server)} label={t("recorder.python")} />
        {reads ? (
          <Button type="submit" size="xs" loading={busy}>
            {t("explorer.send")}
          </Button>
        ) : (
          <Hint>{t("explorer.sendHelp")}</Hint>
        )}
        {answer && (
          <section aria-label={t("explorer.answer")}>
            <Text size="sm" fw={600} role="status">
              {t("explorer.status", { status: answer.status })}
            </Text>
            <CodeBlock text={answer.text} label={t("explorer.answer")} />
            {answer.size > SHOWN && <Text size="sm">{t("explorer.cut", { size: format.bytes(SHOWN) })}</Text>}
          </section>
        )}
      </form>
    </Card>
  );
}

function fill(operation: Operation, value: (name: string) => string): string {
  const path = operation.path.replaceAll(/\{(\w+)\}/g, (whole, name: string) =>
    value(name) ? encodeURIComponent(value(name)) : whole,
  );
  const query = new URLSearchParams(
    operation.parameters
      .filter((one) => one.in === "query" && value(one.name))
      .map((one) => [one.name, value(one.name)]),
  );
  return query.size ? `${path}?${query}` : path;
}

function parse(body: string): unknown {
  try {
    return JSON.parse(body) as unknown;
  } catch {
    return body;
  }
}

function pretty(text: string): string {
  try {
    return JSON.stringify(JSON.parse(text), null, 1).slice(0, SHOWN);
  } catch {
    return text.slice(0, SHOWN);
  }
}
