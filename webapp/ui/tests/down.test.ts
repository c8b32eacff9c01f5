import { describe, expect, it } from "vitest";
import type { ServerRow } from "@/api/types";
import { causeOf, logOf, readLog } from "@/pages/osds/down";

const FSID = "8f5ab1a1-7d27-4b6d-9d43-3f3e5a0f2c11";
const at = "2026-11-21T17:20:22.230+0000 7f3c0a7fc700 ";
const START = `${at} 0 ceph version 16.2.15 (618f440892) pacific (stable), process ceph-osd, pid 812`;
const STOPPED = `${at}-1 received  signal: Terminated from /sbin/init  (PID: 1) UID: 0`;
const CRASHED = `${at}-1 *** Caught signal (Aborted) **`;

function host(state: ServerRow["agent"]["state"], running = false): ServerRow {
  const services = [{ fsid: FSID, type: "osd", id: "3", running }];
  return { managed: state !== "unmanaged", services, agent: { state } } as unknown as ServerRow;
}

describe("the log of an OSD that is down", () => {
  it("is found where packages and where cephadm put it", () => {
    const paths = ["ceph/ceph-osd.13.log", "ceph/ceph-osd.3.log", "syslog"];
    expect(logOf(paths, FSID, 3)).toBe("ceph/ceph-osd.3.log");
    expect(logOf([...paths, `ceph/${FSID}/ceph-osd.3.log`], FSID, 3)).toBe(`ceph/${FSID}/ceph-osd.3.log`);
    expect(logOf(paths, FSID, 4)).toBeUndefined();
  });

  it("reports how its last run ended, not an earlier one", () => {
    expect(readLog([START, STOPPED].join("\n"))).toMatchObject({ sign: "stopped", line: STOPPED });
    expect(readLog([START, STOPPED, START].join("\n")).sign).toBeUndefined();
    expect(readLog([START, `${at}-1 bdev(0x5) read (5) Input/output error`, CRASHED].join("\n")).sign).toBe("disk");
  });

  it("ends with the crash, not with what Ceph says of its log", () => {
    const dump = ["--- logging levels ---", "   0/ 5 none", "--- end dump of recent events ---"];
    expect(readLog([START, CRASHED, " 1: /lib/libpthread.so.0", ...dump].join("\n"))).toEqual({
      sign: "crashed",
      line: CRASHED,
      end: [START, CRASHED, " 1: /lib/libpthread.so.0"].join("\n"),
    });
  });
});

describe("why an OSD is down", () => {
  it("depends on its host first", () => {
    const told = readLog(STOPPED);
    expect(causeOf(undefined, FSID, 3, told)).toBe("noAgent");
    expect(causeOf(host("unmanaged"), FSID, 3, told)).toBe("noAgent");
    expect(causeOf(host("late"), FSID, 3, told)).toBe("hostSilent");
    expect(causeOf(host("ok", true), FSID, 3, told)).toBe("unreachable");
    expect(causeOf(host("error"), FSID, 3, told)).toBe("stopped");
    expect(causeOf(host("ok"), FSID, 3, undefined)).toBe("ended");
  });

  it("is a stop through Calamari, whatever its log says", () => {
    const stop = { user: "ann", at: "2026-11-21T17:20:22Z", reason: "request", request: "r" } as const;
    expect(causeOf(host("ok"), FSID, 3, readLog(START), stop)).toBe("stopped");
    expect(causeOf(host("unknown"), FSID, 3, undefined, stop)).toBe("stopped");
    expect(causeOf(host("late"), FSID, 3, undefined, stop)).toBe("hostSilent");
    expect(causeOf(host("late"), FSID, 3, undefined, { ...stop, reason: "maintenance" })).toBe("stopped");
  });
});
