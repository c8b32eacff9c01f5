import { Button, SegmentedControl, Switch, Text } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { asCurl, asPython } from "@/api/action";
import { recorder, useRecording } from "@/api/recorder";
import { serverUrl } from "@/base";
import { Card } from "@/components/Card";
import { CodeBlock } from "@/components/CodeBlock";
import { StateMark } from "@/components/StateMark";

/** What was done on these pages since "Record", as a script. */
export function Recorder() {
  const { t } = useTranslation("api");
  const { on, reads, calls } = useRecording();
  const [way, setWay] = useState<"curl" | "python">("curl");
  const server = serverUrl();
  const script = way === "curl" ? calls.map((one) => asCurl(one, server)).join("\n\n") : asPython(calls, server);
  return (
    <Card
      title={t("tab.recorder")}
      summary={
        on && (
          <StateMark tone="err" icon="running">
            {t("recorder.recording")}
          </StateMark>
        )
      }
      actions={
        <>
          <Button size="xs" onClick={on ? recorder.stop : recorder.start}>
            {t(on ? "recorder.stop" : "recorder.start")}
          </Button>
          <Button size="xs" variant="default" disabled={calls.length === 0} onClick={recorder.clear}>
            {t("recorder.clear")}
          </Button>
        </>
      }
    >
      <div className="calamari-stack">
        <Text size="sm">{t("recorder.lead")}</Text>
        <Switch
          size="sm"
          label={t("recorder.reads")}
          checked={reads}
          onChange={(event) => recorder.setReads(event.currentTarget.checked)}
        />
        {calls.length === 0 ? (
          <Text className="calamari-quiet">{t("recorder.empty")}</Text>
        ) : (
          <>
            <div className="calamari-line">
              <Text size="sm" role="status">
                {t("recorder.calls", { count: calls.length })}
              </Text>
              <SegmentedControl
                size="xs"
                aria-label={t("recorder.script")}
                value={way}
                onChange={(value) => setWay(value as "curl" | "python")}
                data={[
                  { value: "curl", label: t("recorder.curl") },
                  { value: "python", label: t("recorder.python") },
                ]}
              />
            </div>
            <CodeBlock text={script} label={t("recorder.script")} />
          </>
        )}
      </div>
    </Card>
  );
}
