import { useTranslation } from "react-i18next";
import { PageLink } from "@/app/links";
import { StateMark, type Tone } from "@/components/StateMark";
import type { IconName } from "@/icons";
import type { CheckRow } from "./data";

/** What an incident has brought with it; each check has its own page. */
export function Consequences({ checks }: { checks: readonly CheckRow[] }) {
  const { t } = useTranslation("health");
  if (checks.length === 0) return null;
  return (
    <div>
      <strong>{t("consequences")}</strong>
      <ul className="calamari-plain">
        {checks.map((check) => (
          <li key={check.id}>
            <StateMark {...look(check)} wrap>
              {check.summary}
            </StateMark>{" "}
            <PageLink page="health" id={check.id} />
          </li>
        ))}
      </ul>
    </div>
  );
}

export function look({ severity, muted, active }: Pick<CheckRow, "severity" | "muted" | "active">): {
  tone: Tone;
  icon: IconName;
} {
  const icon = severity === "HEALTH_ERR" ? "error" : "warning";
  if (muted || !active) return { tone: "quiet", icon: active ? icon : "clock" };
  return { tone: severity === "HEALTH_ERR" ? "err" : "warn", icon };
}
