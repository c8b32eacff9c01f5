import { keys } from "@/api/keys";
import { readResource, type Row } from "@/api/read";
import { saveText } from "@/format/saveText";

export type LogRow = Row<"/api/v2/cluster/{fsid}/log_entry">;

export const CHANNELS = ["cluster", "audit", "cephadm", "*"] as const;
export const LEVELS = ["debug", "info", "warn", "error"] as const;
export type Channel = (typeof CHANNELS)[number];
export type Level = (typeof LEVELS)[number];

/** So many lines the server gives at most. */
export const MOST_LINES = 1000;

/**
 * The end of the log, or the end of what was written between two moments. The stream puts new lines to
 * it (`stream/logLines.ts`), except where it has an end: that has another key.
 */
export const logQuery = (fsid: string, channel: Channel, level: Level, since: string, until: string) =>
  readResource(fsid, "log_entry", {
    query: {
      channel,
      level,
      lines: since || until ? MOST_LINES : 500,
      since: since || undefined,
      until: until || undefined,
    },
    key: [...keys.resource(fsid, until ? "log_range" : "log_entry"), channel, level, since, until],
  });

/** Lines in which each word of the text is. */
export function found(rows: readonly LogRow[], text: string): readonly LogRow[] {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return rows;
  return rows.filter((row) => {
    const line = `${row.who} ${row.channel} ${row.level} ${row.message}`.toLowerCase();
    return words.every((word) => line.includes(word));
  });
}

/** Gives the browser a file of it, named after the moment. */
export function download(rows: readonly LogRow[], channel: Channel): void {
  const moment = new Date().toISOString().slice(0, 19).replaceAll(":", "");
  saveText(`ceph-${channel === "*" ? "all" : channel}-${moment}.log`, `${asText(rows)}\n`);
}

/** As Ceph's log file has it. */
export function asText(rows: readonly LogRow[]): string {
  return rows
    .map(({ stamp, who, channel, level, message }) => `${stamp} ${who} ${channel} [${level.toUpperCase()}] ${message}`)
    .join("\n");
}
