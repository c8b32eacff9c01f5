import { describe, expect, it } from "vitest";
import { action } from "@/api/action";
import { changesOf } from "@/api/commands";
import { isServersMinion, waitingHosts } from "@/api/minions";
import { ApiProblem } from "@/api/problem";
import { withoutSecrets } from "@/api/recorder";
import { create } from "@/api/resources";
import { changedCluster, pathOf } from "@/components/readOnly";
import type { Form } from "@/components/sheets";
import { faultOf, givenIn } from "@/connections/input";
import { type HostView, needsAttention } from "@/hosts/data";

const KEY = `AQ${"A".repeat(36)}==`;

function formWith(values: Record<string, string>): FormData {
  const form = new FormData();
  for (const [name, value] of Object.entries(values)) form.set(name, value);
  return form;
}

describe("the form of a connection", () => {
  it("sends neither empty nor unchanged fields", () => {
    const form = formWith({ mon_host: " 10.0.0.2 ", key: "", user: "client.a", name: "attic" });
    expect(givenIn(form, { mon_host: "10.0.0.1", user: "client.a", name: "attic" })).toEqual({ mon_host: "10.0.0.2" });
  });

  it("takes user and key from a keyring that was pasted as the key", () => {
    const key = `[client.b] \tkey = ${KEY} \tcaps mon = "allow r"`;
    expect(givenIn(formWith({ key }))).toEqual({ user: "client.b", key: KEY });
    expect(givenIn(formWith({ key, user: "client.c" }))).toEqual({ user: "client.c", key: KEY });
    expect(givenIn(formWith({ key: KEY }))).toEqual({ key: KEY });
  });

  it("shows a fault at its field, and its fix only once", () => {
    const detail = "No monitor answers. Compare the addresses";
    const errors = { mon_host: [detail], cause: ["monitors_unreachable"], fix: ["Compare the addresses"] };
    const problem = new ApiProblem(400, "cannot_connect", detail, errors);
    const fault = { message: "No monitor answers", cause: "monitors_unreachable", fix: "Compare the addresses" };
    expect(faultOf(problem, () => true)).toEqual({ field: "mon_host", ...fault });
    expect(faultOf(problem, () => false)).toEqual(fault);
  });
});

describe("a connection's key", () => {
  const body = { mon_host: "10.0.0.1", key: KEY, keyring: KEY, ceph_conf: KEY };

  it("is neither recorded nor shown in a command", () => {
    expect(withoutSecrets(body)).toEqual({ mon_host: "10.0.0.1", key: "…", keyring: "…", ceph_conf: "…" });
  });

  it("is not recorded as a part of Rook's export in the field for the monitors", () => {
    for (const mon_host of [`export ROOK_EXTERNAL_USER_SECRET=${KEY}`, `[{"data": {"userKey": "${KEY}"}}]`])
      expect(withoutSecrets({ mon_host })).toEqual({ mon_host: "…" });
  });

  it("is not sent for a dry run", () => {
    expect(changesOf([action("post", "/api/v2/connection", { body })])).toEqual([]);
  });
});

describe("a read-only cluster", () => {
  const changed = (path: string) => changedCluster(`/api/v2/${path}`, "shown");

  it("is changed by the calls below it, and by those for its hosts", () => {
    const paths = ["cluster/f0/osd/1", "cluster/f0/health_check/X", "host/n1/command/drain", "orchestrator/f0"];
    expect(paths.map(changed)).toEqual(["f0", "f0", "shown", "shown"]);
  });

  it("is not changed by previews, typed commands and Calamari's own data", () => {
    const paths = ["cluster/f0/preview", "cluster/f0/cli", "cluster/f0", "alert_rule", "metrics/board", "key/n1"];
    expect(paths.filter(changed)).toEqual([]);
  });

  it("is known to a form that has not been filled in", () => {
    const form: Form = {
      kind: "form",
      title: "",
      button: "",
      fields: [{ name: "name", label: "", required: true }],
      initial: { name: "" },
      action: ({ name }) => create("f0", "pool", { name: String(name), pg_num: 8 }),
      headline: () => "",
    };
    expect(pathOf(form)).toBe("/api/v2/cluster/f0/pool");
  });
});

describe("on a connected cluster", () => {
  const host = (state: string, running = true) => ({ row: { agent: { state }, services: [{ running }] } }) as HostView;

  it("a host without an agent needs attention only if a daemon is down", () => {
    const hosts = [host("unmanaged"), host("unmanaged", false), host("late")];
    expect(hosts.map((one) => needsAttention(one, true))).toEqual([false, true, true]);
    expect(needsAttention(host("unmanaged"), false)).toBe(true);
  });

  it("the server's own minion is no host", () => {
    const ids = ["calamari-server-0123456789ab", "calamari-server-1", "node1"];
    expect(ids.map(isServersMinion)).toEqual([true, false, false]);
    expect(waitingHosts(ids.map((id) => ({ id, status: "pre" }))).map(({ id }) => id)).toEqual(ids.slice(1));
  });
});
