import { useTranslation } from "react-i18next";
import { CodeBlock } from "@/components/CodeBlock";
import { type Look, StateMark } from "@/components/StateMark";
import classes from "./Connections.module.css";
import type { ConnectionRow } from "./data";

const STATES: Record<ConnectionRow["state"], Look> = {
  connecting: { tone: "info", icon: "running" },
  connected: { tone: "ok", icon: "ok" },
  lost: { tone: "err", icon: "error" },
};

export function ConnectionMark({ state }: Pick<ConnectionRow, "state">) {
  const { t } = useTranslation();
  return <StateMark {...STATES[state]}>{t(`connection.${state}`)}</StateMark>;
}

/** A connection's problems with their fixes. The first is the cause if the connection is lost. */
export function ConnectionProblems({ row: { state, problems } }: { row: ConnectionRow }) {
  return (
    <ul className={`calamari-plain ${classes.problems}`}>
      {problems.map(({ code, message, fix }, at) => (
        <li key={`${code} ${message}`}>
          <StateMark tone={state === "lost" && at === 0 ? "err" : "warn"} wrap>
            {message}
          </StateMark>
          {fix && <Fix fix={fix} of={code} />}
        </li>
      ))}
    </ul>
  );
}

/** A fix is a sentence, or a command that ends with a comment on where to run it. */
export function Fix({ fix, of }: { fix: string; of: string }) {
  const { t } = useTranslation();
  return (
    <div className={classes.fix}>
      {fix.includes("  # ") ? (
        <CodeBlock text={fix} label={t("connection.fixOf", { problem: of })} />
      ) : (
        t("connection.fix", { fix })
      )}
    </div>
  );
}
