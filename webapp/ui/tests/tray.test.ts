import { describe, expect, it } from "vitest";
import type { RequestRow } from "@/api/types";
import { openRows } from "@/stream/apply";
import { clusterProgress, sorted } from "@/tray/data";

const request = (id: string, phase: RequestRow["phase"], minute: number) => {
  const time = new Date(Date.UTC(2026, 0, 1, 12, minute)).toISOString();
  const ended = ["complete", "failed", "cancelled"].includes(phase);
  return {
    id,
    phase,
    state: ended ? "complete" : "submitted",
    requested_at: time,
    completed_at: ended ? time : null,
  } as RequestRow;
};
const ids = (rows: RequestRow[]) => rows.map(({ id }) => id);

describe("the request tray", () => {
  it("keeps what runs and what failed, however much came after it", () => {
    let rows = [request("old", "submitted", 0)];
    for (let minute = 1; minute < 100; minute++) rows = openRows(rows, request("quick", "complete", minute));
    rows = openRows(rows, request("bad", "failed", 5));
    expect(ids(rows)).toEqual(["bad", "old"]);
    expect(openRows(rows, request("old", "cancelled", 0))).toEqual([request("bad", "failed", 5)]);
  });

  it("reports failures that nobody has seen, the newest first", () => {
    const rows = [
      request("seen", "failed", 1),
      request("first", "failed", 3),
      request("runs", "verifying", 0),
      request("last", "failed", 4),
    ];
    const { running, failed } = sorted(rows, request("", "failed", 1).completed_at!);
    expect(ids(running)).toEqual(["runs"]);
    expect(ids(failed)).toEqual(["last", "first"]);
  });

  it("shows of Ceph's own work the sentence, not the bar made of characters", () => {
    const events = {
      a: { message: "Rebalancing after osd.1 marked out (25s)\n      [=====.......] (remaining: 2m)", progress: 0.4 },
    };
    expect(clusterProgress(events)).toEqual([
      { id: "a", text: "Rebalancing after osd.1 marked out (25s)", progress: 0.4 },
    ]);
  });
});
