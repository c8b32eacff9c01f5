import { describe, expect, it } from "vitest";
import { readSteps, writeStep } from "@/pages/crush/ruleSheets";
import { cellOf, pgCells, pgidOf, wordCounts } from "@/pages/pgs/data";
import { cephTime, readQuery } from "@/pages/pgs/query";

describe("the runs of pg_states", () => {
  const rows = [
    {
      id: 2,
      name: "rbd",
      pg_num: 20,
      states: ["active+clean", "active+undersized"],
      runs: [
        [0, 18],
        [1, 2],
      ],
    },
    { id: 5, name: "data", pg_num: 2, states: ["unknown"], runs: [[0, 2]] },
  ];
  const cells = pgCells(rows);

  it("become one state for each cell, in the order of pools and numbers", () => {
    expect(cells.states).toHaveLength(22);
    expect(cells.states.slice(17, 21)).toEqual(["active+clean", "active+undersized", "active+undersized", "unknown"]);
  });

  it("report the id of a cell, and the cell of an id", () => {
    expect([pgidOf(cells, 0), pgidOf(cells, 19), pgidOf(cells, 21)]).toEqual(["2.0", "2.13", "5.1"]);
    expect([cellOf(cells, "2.13"), cellOf(cells, "5.1"), cellOf(cells, "5.2"), cellOf(cells, "7.0")]).toEqual([
      19, 21, -1, -1,
    ]);
  });

  it("are counted by the words of the states", () => {
    expect(Object.fromEntries(wordCounts(cells.states))).toEqual({ active: 20, clean: 18, undersized: 2, unknown: 2 });
  });
});

describe("what a primary reports", () => {
  it("is read with its peers, and what it waits for", () => {
    const view = readQuery({
      epoch: 7,
      info: {
        last_update: "7'9",
        history: { last_scrub_stamp: "2026-11-22T00:26:41.347745+0000", last_deep_scrub_stamp: "0.000000" },
        stats: { blocked_by: [4], stat_sum: { num_objects: 3 }, log_size: 9 },
      },
      peer_info: [
        { peer: "1(2)", last_update: "7'8", last_backfill: "MAX", stats: { stat_sum: { num_objects_missing: 1 } } },
        { peer: "3", last_update: "7'9", last_backfill: "3:1a::thing:head" },
      ],
      recovery_state: [
        {
          name: "Started/Primary/Peering",
          enter_time: "2026-11-22T00:26:41.347745+0000",
          down_osds_we_would_probe: [4],
          blocked: "peering is blocked due to down osds",
        },
      ],
    });
    expect([view.lastScrub, view.lastDeepScrub, view.blockedBy]).toEqual(["2026-11-22T00:26:41.347745Z", null, [4]]);
    expect(
      view.peers.map(({ osd, shard, behind, missing, backfill }) => [osd, shard, behind, missing, backfill]),
    ).toEqual([
      [1, "2", true, 1, null],
      [3, null, false, 0, "3:1a::thing:head"],
    ]);
    expect(view.steps[0]?.reasons).toEqual(["peering is blocked due to down osds"]);
    expect(view.steps[0]?.facts).toEqual([{ key: "downOsds", osds: [4] }]);
  });

  it("may be anything at all without harm", () => {
    for (const raw of [null, {}, [], "text", { info: 3, peer_info: {}, recovery_state: [null] }]) {
      expect(readQuery(raw).peers).toEqual([]);
    }
    expect(cephTime("2019-01-01 10:00:00.5")).toBe("2019-01-01T10:00:00.5Z");
  });
});

it("the steps of a rule are read as they are written", () => {
  const steps = [
    { op: "take", item_name: "default~ssd" },
    { op: "set_chooseleaf_tries", num: 5 },
    { op: "chooseleaf_firstn", num: 0, type: "host" },
    { op: "emit" },
  ];
  expect(readSteps(steps.map(writeStep).join("\n\n"))).toEqual(steps);
});
