import { Text } from "@mantine/core";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import type { Seen } from "@/api/seen";
import { Equivalent } from "./Equivalent";
import { Hint } from "./Hint";
import { useRisks } from "./Risks";
import { SheetEnd, useChecks, useImpact } from "./SheetEnd";
import type { Sheet } from "./sheets";
import { useSend } from "./useSend";

/** A confirmation dialog for an action. */
export function SheetBody({ sheet, seen, lock }: { sheet: Sheet; seen: Seen; lock?: ReactNode }) {
  const { i18n } = useTranslation();
  const { title, text, facts, headline } = sheet;
  const results = useChecks(sheet.checks);
  const send = useSend(sheet, seen, sheet.actions);
  const impact = useImpact(sheet, sheet.actions);
  const acceptance = useRisks(sheet.actions, [...results.list, ...impact.list], send.error ?? sheet.refusal);
  const { actions } = acceptance;
  return (
    <form
      lang={i18n.language}
      onSubmit={(event) => {
        event.preventDefault();
        send.mutate({ actions, headline: headline ?? title.replace(/[?？]$/, ""), undo: sheet.undo });
      }}
    >
      <div className="calamari-stack">
        {text && <Text component="div">{text}</Text>}
        {facts?.map(({ label, value }) => (
          <div key={label}>
            <Hint>{label}</Hint>
            <Text ff="monospace" size="sm" className="calamari-break">
              {value}
            </Text>
          </div>
        ))}
        <SheetEnd open={sheet} results={results} impact={impact} send={send} acceptance={acceptance} lock={lock}>
          <Equivalent actions={actions} />
        </SheetEnd>
      </div>
    </form>
  );
}
