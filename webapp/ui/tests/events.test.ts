import { QueryClient } from "@tanstack/react-query";
import { describe, expect, it } from "vitest";
import type { Reply } from "@/api/client";
import { keys } from "@/api/keys";
import { found, type LogRow } from "@/pages/events/log";
import { bar, boundsOf, slotsOf, together, widthOf } from "@/pages/events/slots";
import { historyWords, incidents, sorted, type CheckRow } from "@/health/data";
import { addLogLines, appendLines, KEEP_LINES, type LogLine } from "@/stream/logLines";

const HOUR = 3600;
const NOON = Date.parse("2026-11-21T12:00:00Z") / 1000;

describe("the slots of the timeline", () => {
  it("are at most sixty, and as long as a person reads easily", () => {
    expect([60, HOUR, 6 * HOUR, 24 * HOUR, 7 * 24 * HOUR, 365 * 24 * HOUR].map(widthOf)).toEqual([
      1, 60, 600, 1800, 10_800, 604_800,
    ]);
  });

  it("hold the present moment while the range goes on with the clock", () => {
    expect(boundsOf({ from: "-1h", until: "now" }, NOON + 61)).toEqual({
      from: NOON - HOUR + 60,
      until: NOON + 120,
      width: 60,
    });
    expect(boundsOf({ from: "-1h", until: "now" }, NOON)!.until).toBe(NOON + 60);
  });

  it("are none for a range that makes no sense", () => {
    expect(boundsOf({ from: "soon", until: "now" }, NOON)).toBeNull();
  });

  it("are there without events, too, and can be taken together", () => {
    const bounds = { from: NOON, until: NOON + 4 * HOUR, width: HOUR };
    const slots = slotsOf(bounds, [{ from: "2026-11-21T13:00:00+00:00", severities: { WARNING: 2, INFO: 1 } }]);
    expect(slots.map(({ total }) => total)).toEqual([0, 3, 0, 0]);
    expect(together(slots.slice(0, 2))).toEqual({
      from: NOON,
      until: NOON + 2 * HOUR,
      total: 3,
      counts: { WARNING: 2, INFO: 1 },
    });
  });

  it("show a single event beside thousands, and end within the field", () => {
    const [low] = bar({ from: 0, until: 1, total: 1, counts: { ERROR: 1 } }, 10_000);
    expect(low!.height).toBeGreaterThanOrEqual(4);
    const parts = bar(
      { from: 0, until: 1, total: 10_003, counts: { CRITICAL: 1, ERROR: 1, RECOVERY: 1, INFO: 10_000 } },
      10_003,
    );
    expect(parts.at(-1)!.from + parts.at(-1)!.height).toBeLessThanOrEqual(100);
  });
});

const line = (id: string, more: Partial<LogLine> = {}): LogLine => ({
  id,
  stamp: "2026-11-21T12:00:00+00:00",
  who: "mon.a",
  channel: "cluster",
  level: "info",
  message: `line ${id}`,
  ...more,
});

describe("new lines of the log", () => {
  it("come to the end, once, where channel and level are asked for", () => {
    const told = [line("a"), line("b"), line("c", { channel: "audit" }), line("d", { level: "warn" })];
    expect(appendLines([line("a")], told, "cluster", "info").map(({ id }) => id)).toEqual(["a", "b", "d"]);
    expect(appendLines([], told, "*", "warn").map(({ id }) => id)).toEqual(["d"]);
  });

  it("push the oldest out", () => {
    const many = Array.from({ length: KEEP_LINES }, (_, at) => line(String(at)));
    const rows = appendLines(many, [line("new")], "cluster", "info");
    expect([rows.length, rows[0]!.id, rows.at(-1)!.id]).toEqual([KEEP_LINES, "1", "new"]);
  });

  it("reach every view that is open, and no other cluster's", () => {
    const client = new QueryClient();
    const reply = { data: [] as LogLine[] } as unknown as Reply<LogLine[]>;
    const [mine, others] = [
      [...keys.resource("f", "log_entry"), "cluster", "info"],
      [...keys.resource("g", "log_entry"), "*", "info"],
    ];
    client.setQueryData(mine, reply);
    client.setQueryData(others, reply);
    addLogLines(client, "f", [line("a")]);
    expect(client.getQueryData<Reply<LogLine[]>>(mine)!.data).toHaveLength(1);
    expect(client.getQueryData<Reply<LogLine[]>>(others)!.data).toHaveLength(0);
  });

  it("are found by all of the words that were typed", () => {
    const rows = [line("1", { message: "osd.3 boot" }), line("2", { who: "osd.3", message: "slow ops" })] as LogRow[];
    expect(found(rows, "OSD.3 slow").map(({ id }) => id)).toEqual(["2"]);
  });
});

describe("health checks", () => {
  const check = (id: string, more: Partial<CheckRow> = {}) =>
    ({
      id,
      active: true,
      muted: false,
      severity: "HEALTH_WARN",
      since: "2026-11-21T12:00:00+00:00",
      ...more,
    }) as CheckRow;

  it("come with errors first, and the muted ones apart", () => {
    const { level, speaking, muted } = sorted([
      check("B"),
      check("A", { since: "2026-11-21T12:01:00+00:00" }),
      check("C", { severity: "HEALTH_ERR" }),
      check("D", { muted: true, severity: "HEALTH_ERR" }),
      check("E", { muted: true, active: false, severity: null }),
    ]);
    expect(level).toBe("err");
    expect(speaking.map(({ id }) => id)).toEqual(["C", "B", "A"]);
    expect(muted.map(({ id }) => id)).toEqual(["D", "E"]);
  });

  it("come with the most dangerous first, however old the others are", () => {
    const { speaking } = sorted([
      check("POOL_PG_NUM_NOT_POWER_OF_TWO", { since: "2026-01-01T12:00:00+00:00" }),
      check("OSDMAP_FLAGS", { since: "2026-02-01T12:00:00+00:00" }),
      check("OSD_DOWN"),
      check("PG_AVAILABILITY"),
    ]);
    expect(speaking.map(({ id }) => id)).toEqual([
      "PG_AVAILABILITY",
      "OSD_DOWN",
      "OSDMAP_FLAGS",
      "POOL_PG_NUM_NOT_POWER_OF_TWO",
    ]);
  });

  it("are one incident when a host has taken its OSDs and their replicas with it", () => {
    const { speaking } = sorted(["OSDMAP_FLAGS", "PG_DEGRADED", "OSD_HOST_DOWN", "OSD_DOWN"].map((id) => check(id)));
    const told = incidents(speaking).map((one) => [one.check.id, one.consequences.map(({ id }) => id)]);
    expect(told).toEqual([
      ["OSD_HOST_DOWN", ["OSD_DOWN", "PG_DEGRADED"]],
      ["OSDMAP_FLAGS", []],
    ]);
    expect(incidents([check("PG_DEGRADED")])).toHaveLength(1);
  });

  it("are well when all of them are muted", () => {
    expect(sorted([check("A", { muted: true })]).level).toBe("ok");
  });

  it("are looked for by code or by words", () => {
    expect(historyWords("OSD_DOWN", "all")).toMatchObject({ code__contains: "OSD_DOWN", message__contains: undefined });
    expect(historyWords("osds down", "now")).toMatchObject({
      code__contains: undefined,
      message__contains: "osds down",
      to: "null",
    });
  });
});
