import { useTranslation } from "react-i18next";
import type { AgentProblem } from "@/api/types";
import classes from "./Overview.module.css";

/** One agent's problems, each with its fix. */
export function Problems({ problems }: { problems: AgentProblem[] }) {
  const { t } = useTranslation("overview");
  return (
    <div>
      <ul className={classes.detail}>
        {problems.map(({ code, message, fix }) => (
          <li key={`${code} ${message}`}>
            {message}
            {fix && (
              <>
                <br />
                {t("hosts.fix", { fix })}
              </>
            )}
          </li>
        ))}
      </ul>
    </div>
  );
}
