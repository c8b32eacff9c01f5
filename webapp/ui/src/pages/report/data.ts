import { read, type Row } from "@/api/read";

export type Report = Row<"/api/v2/report">;
export type Activity = Report["incidents"][number];

const KEPT_MONTHS = 24;
const REFRESH_MS = 300_000;

/** Without a month, the server chooses its current one. */
export const reportQuery = (month: string) =>
  read("/api/v2/report", { query: { month: month || undefined }, key: ["report", month], every: REFRESH_MS });

/** Returns the months that have a report, such as `2027-01`, the newest first. */
export function keptMonths(): string[] {
  const now = new Date();
  return Array.from({ length: KEPT_MONTHS + 1 }, (_, back) =>
    new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() - back)).toISOString().slice(0, 7),
  );
}

// Times stay in UTC, as the month's limits are, so that a printed page is the same everywhere.
export const utcDay = (time: string) => time.slice(0, 10);
export const utcMinute = (time: string) => time.slice(0, 16).replace("T", " ");
