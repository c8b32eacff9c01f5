import { type Action, action, type BodyOf } from "@/api/action";
import { keys } from "@/api/keys";
import type { Parsed } from "@/components/sheets";
import { type DaemonRow, type DiskRow, hostId, type HostRow } from "./data";

/** A service spec, parsed or as text. */
export type Spec = Record<string, unknown> | string;

// Desired state is saved synchronously, without a request: refetch instead of waiting for the stream.
const changed = (fsid: string, ...resources: string[]) => resources.map((name) => keys.resource(fsid, name));

/** The values of the forms of a host. */
export interface HostValues {
  labels?: string[];
  location?: string[];
  addr?: string;
}

export function addHost(fsid: string, name: string, { labels, location, addr }: HostValues): Action {
  const body = { name, cluster: fsid, labels, location: placeOf(location), addr };
  return action("post", "/api/v2/host", { body, refresh: [[...keys.clusters()], ...changed(fsid, "host")] });
}

export function editHost(fsid: string, host: HostRow, { location, ...rest }: HostValues): Action {
  const body = { ...rest, ...(location === undefined ? {} : { location: placeOf(location) }) };
  return action("patch", "/api/v2/host/{id}", { params: { id: hostId(host) }, body, refresh: changed(fsid, "host") });
}

/** Of `["rack=r1", "row=a"]`. */
function placeOf(words: string[] = []): Record<string, string> {
  return Object.fromEntries(words.map((one) => [one.split("=", 1)[0]!, one.slice(one.indexOf("=") + 1)]));
}

export type HostVerb = "activate" | "drain" | "stop_draining" | "enter_maintenance" | "exit_maintenance" | "give_up";

export function hostCommand(
  fsid: string,
  host: HostRow,
  verb: HostVerb,
  body: BodyOf<`/api/v2/host/{id}/${HostVerb}`, "post"> = {},
): Action {
  const refresh = changed(fsid, "host", "osd_removal", "flag");
  return action("post", `/api/v2/host/{id}/${verb}`, { params: { id: hostId(host) }, body: body, refresh });
}

export function removeHost(fsid: string, host: HostRow): Action {
  return action("delete", "/api/v2/host/{id}", { params: { id: hostId(host) }, refresh: changed(fsid, "host") });
}

export type DaemonVerb = "start" | "stop" | "restart" | "reconfigure" | "redeploy";

export function daemonCommand(
  fsid: string,
  { id }: Pick<DaemonRow, "id">,
  verb: DaemonVerb,
  body: BodyOf<`/api/v2/cluster/{fsid}/daemon/{id}/${DaemonVerb}`, "post"> = {},
): Action {
  return action("post", `/api/v2/cluster/{fsid}/daemon/{id}/${verb}`, { params: { fsid, id }, body: body });
}

export function keepEmpty(fsid: string, { id }: DiskRow, kept: boolean): Action {
  return action("patch", "/api/v2/cluster/{fsid}/disk/{id}", {
    params: { fsid, id },
    body: { kept_empty: kept },
    refresh: changed(fsid, "disk"),
  });
}

/** The page may be older than the host's last boot, at which disks get their names. */
const sameDisk = (identity: string) => (identity ? { identity } : {});

export function createOsd(
  fsid: string,
  { id, identity }: DiskRow,
  { device_class: deviceClass, encrypted }: Parsed = {},
): Action {
  const body = {
    ...sameDisk(identity),
    ...(deviceClass ? { device_class: String(deviceClass) } : {}),
    ...(encrypted ? { encrypted: true } : {}),
  };
  return action("post", "/api/v2/cluster/{fsid}/disk/{id}/make_osd", { params: { fsid, id }, body });
}

export function zapDisk(fsid: string, { id, identity }: DiskRow): Action {
  return action("post", "/api/v2/cluster/{fsid}/disk/{id}/zap", { params: { fsid, id }, body: sameDisk(identity) });
}

export function switchLight(fsid: string, disk: string, on: boolean, light: "ident" | "fault" = "ident"): Action {
  return action("post", "/api/v2/cluster/{fsid}/disk/{id}/light", { params: { fsid, id: disk }, body: { light, on } });
}

/** `id`: the service to update; without it, the spec names a new service. */
export function applyService(fsid: string, spec: Spec, id?: string): Action {
  const refresh = changed(fsid, "service");
  const body = { spec };
  return id === undefined
    ? action("post", "/api/v2/cluster/{fsid}/service", { params: { fsid }, body, refresh })
    : action("put", "/api/v2/cluster/{fsid}/service/{id}", { params: { fsid, id }, body, refresh });
}

export function removeService(fsid: string, id: string): Action {
  return action("delete", "/api/v2/cluster/{fsid}/service/{id}", {
    params: { fsid, id },
    refresh: changed(fsid, "service"),
  });
}

/** Restarts or redeploys its daemons one after another. */
export function rollService(fsid: string, id: string, verb: "restart" | "redeploy"): Action {
  return action("post", `/api/v2/cluster/{fsid}/service/{id}/${verb}`, {
    params: { fsid, id },
    body: {},
    refresh: changed(fsid, "service"),
  });
}

export function removeOsd(
  fsid: string,
  osd: number,
  how: { replace?: boolean; zap?: boolean; paced?: boolean },
): Action {
  return action("post", "/api/v2/cluster/{fsid}/osd_removal", {
    params: { fsid, id: osd },
    about: "/api/v2/cluster/{fsid}/osd/{id}",
    body: { osd, ...how },
    refresh: changed(fsid, "osd_removal"),
  });
}

export function changeRemoval(fsid: string, osd: number, body: { new_disk?: string }): Action {
  return action("patch", "/api/v2/cluster/{fsid}/osd_removal/{id}", {
    params: { fsid, id: osd },
    body,
    refresh: changed(fsid, "osd_removal"),
  });
}

export function keepOsd(fsid: string, osd: number): Action {
  return action("delete", "/api/v2/cluster/{fsid}/osd_removal/{id}", {
    params: { fsid, id: osd },
    refresh: changed(fsid, "osd_removal"),
  });
}

export function pause(fsid: string, paused: boolean): Action {
  return action("patch", "/api/v2/orchestrator/{id}", {
    params: { id: fsid },
    body: { paused },
    refresh: changed(fsid, "orchestrator"),
  });
}

export type UpgradeStart = BodyOf<"/api/v2/orchestrator/{id}/start_upgrade", "post">;

export function startUpgrade(fsid: string, body: UpgradeStart): Action {
  return action("post", "/api/v2/orchestrator/{id}/start_upgrade", {
    params: { id: fsid },
    body,
    refresh: changed(fsid, "orchestrator"),
  });
}

export function steerUpgrade(fsid: string, verb: "pause" | "resume" | "stop"): Action {
  return action("post", `/api/v2/orchestrator/{id}/${verb}_upgrade`, {
    params: { id: fsid },
    body: {},
    refresh: changed(fsid, "orchestrator"),
  });
}

export function tryAgain(fsid: string): Action {
  return action("post", "/api/v2/orchestrator/{id}/retry", {
    params: { id: fsid },
    body: {},
    refresh: changed(fsid, "orchestrator", "service"),
  });
}
