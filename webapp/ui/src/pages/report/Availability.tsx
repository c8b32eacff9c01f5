import { useTranslation } from "react-i18next";
import { clusterLabel } from "@/api/clusters";
import { Hint } from "@/components/Hint";
import type { Report } from "./data";
import classes from "./Report.module.css";

const TIMES = ["blocked", "unobserved", "reduced_redundancy"] as const;

/** Returns a function that formats seconds as minutes, and never rounds them to zero. */
export function useMinutes() {
  const { t, i18n } = useTranslation("report");
  return (seconds: number) => {
    const minutes = seconds && Math.max(seconds / 60, 0.1);
    return t("minutes", { minutes: minutes.toLocaleString(i18n.language, { maximumFractionDigits: 1 }) });
  };
}

/** Returns the available share, rounded down so that only a month without any gap has 100%. */
function shareOf(row: Report, seconds: number, locale: string) {
  const share = Math.floor((row.available_seconds * 1e5) / Math.max(1, seconds)) / 1e5;
  return share.toLocaleString(locale, { style: "percent", maximumFractionDigits: 3 });
}

/** Returns the seconds of each column. The time before the connection is shown separately. */
function timesOf(row: Report) {
  return {
    blocked: row.blocked_seconds,
    unobserved: row.unobserved_seconds - row.before_connection_seconds,
    reduced_redundancy: row.reduced_redundancy_seconds,
  };
}

/** The times of all clusters. A long DataTable would print only the rows that are in view. */
export function Availability({ rows }: { rows: Report[] }) {
  const { t, i18n } = useTranslation("report");
  const minutes = useMinutes();
  return (
    <>
      <table className={classes.times}>
        <thead>
          <tr>
            {(["cluster", "available", ...TIMES] as const).map((name) => (
              <th key={name} scope="col">
                {t(`column.${name}`)}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={row.id}>
              <td>{clusterLabel(row, rows)}</td>
              <td>
                {shareOf(row, row.total_seconds, i18n.language)}
                {row.unobserved_seconds > 0 && row.unobserved_seconds < row.total_seconds && (
                  <Hint>
                    {t("ofObserved", {
                      share: shareOf(row, row.total_seconds - row.unobserved_seconds, i18n.language),
                    })}
                  </Hint>
                )}
              </td>
              {TIMES.map((name) => (
                <td key={name} data-time={timesOf(row)[name] > 0 ? name : undefined}>
                  {minutes(timesOf(row)[name])}
                  {name === "unobserved" && row.before_connection_seconds > 0 && (
                    <Hint>{t("beforeConnection", { time: minutes(row.before_connection_seconds) })}</Hint>
                  )}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      <Hint mt="xs">{t("unobserved")}</Hint>
    </>
  );
}
