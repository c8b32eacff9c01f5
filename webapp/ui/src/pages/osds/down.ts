import { keys } from "@/api/keys";
import { read, readResource } from "@/api/read";
import type { ServerRow } from "@/api/types";
import type { DaemonRow } from "@/orchestrator/data";

/** After a crash a log ends with some hundred lines about the log itself. */
const READ = 400;
const SHOWN = 25;

export const downQueries = {
  /** The newest warning about an OSD is that it went down. */
  since: (fsid: string, id: number) =>
    readResource(fsid, "event", {
      query: { service_type: "osd", service_id: String(id), severity: "WARNING", limit: 1 },
      key: [...keys.events(fsid), "list", "osd", id, "down"],
    }),
  logs: (server: string) => read("/api/v2/server/{id}/log", { params: { id: server }, key: ["server", server, "log"] }),
  log: (server: string, path: string) =>
    read("/api/v2/server/{id}/log/{path}", {
      params: { id: server, path },
      query: { lines: READ },
      key: ["server", server, "log", path],
    }),
};

/** Where the daemon of this OSD logs: `ceph/ceph-osd.3.log`, with cephadm `journal/<fsid>/osd.3.log` unless it logs to a file. */
export function logOf(paths: readonly string[] | undefined, fsid: string, id: number): string | undefined {
  const found = paths?.filter((path) => new RegExp(`(^|[/-])osd\\.${id}\\.log$`).test(path)) ?? [];
  return found.find((path) => path.includes(fsid)) ?? found[0];
}

/** Log patterns that explain why the daemon ended, the most reliable first. */
const SIGNS = [
  ["disk", /Input\/output error|\bEIO\b|[Mm]edium error|unable to read osd superblock/],
  ["full", /No space left on device|\bENOSPC\b/],
  ["crashed", /\*\*\* Caught signal|ceph_abort|FAILED ceph_assert/],
  ["stopped", /received\s+signal: (Terminated|Interrupt)/],
] as const;
const START = /ceph version .* process ceph-osd/;

export interface LogAnalysis {
  sign?: (typeof SIGNS)[number][0];
  /** The matching line. */
  line?: string;
  /** The last lines, without those that Ceph writes about its own log. */
  end: string;
}

export function readLog(text: string): LogAnalysis {
  const lines = text.split("\n");
  const levels = lines.findLastIndex((line) => line.includes("--- logging levels ---"));
  const after = lines.findLastIndex((line) => line.includes("--- end dump of recent events ---"));
  const said = levels >= 0 && after > levels ? lines.toSpliced(levels, after - levels + 1) : lines;
  const run = said.slice(
    Math.max(
      0,
      said.findLastIndex((line) => START.test(line)),
    ),
  );
  const end = said.slice(-SHOWN).join("\n");
  for (const [sign, pattern] of SIGNS) {
    const line = run.findLast((one) => pattern.test(one));
    if (line !== undefined) return { sign, line: line.trim(), end };
  }
  return { end };
}

export type Cause = "noAgent" | "hostSilent" | "notYet" | "unreachable" | "ended" | NonNullable<LogAnalysis["sign"]>;

/** Why an OSD is down: from a stop through Calamari and its host's report, then from its log. */
export function causeOf(
  server: ServerRow | undefined,
  fsid: string,
  id: number,
  analysis: LogAnalysis | undefined,
  stop?: DaemonRow["stopped"],
): Cause {
  // A host in maintenance is expected to be silent; any other must come back before the OSD can.
  if (stop && (stop.reason === "maintenance" || server?.agent.state !== "late")) return "stopped";
  if (!server?.managed) return "noAgent";
  if (server.agent.state === "late") return "hostSilent";
  if (server.agent.state === "unknown") return "notYet";
  const runs = server.services.some(
    (one) => one.fsid === fsid && one.type === "osd" && one.id === String(id) && one.running,
  );
  return runs ? "unreachable" : (analysis?.sign ?? "ended");
}
