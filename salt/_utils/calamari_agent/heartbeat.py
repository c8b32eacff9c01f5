"""The payloads of `ceph/server` and `ceph/cluster/<fsid>` (docs/dev/agent.md)."""

from __future__ import annotations

import contextlib
import errno
import json
import socket
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from . import (
    __version__,
    cap_fixes,
    ceph_conf,
    cluster_status,
    containers,
    daemons,
    maps,
    mon_client,
    programs,
)
from .gateway_beacons import gateways_member
from .managing import digest
from .protocol.maps import SyncObject, Version
from .protocol.problems import (
    MONITOR_HOST_REQUIRED,
    AgentError,
    CommandError,
    Problem,
    UnusableReply,
    problem,
)
from .settings import Settings

Payload = dict[str, Any]
MAX_ADDRESSES = 64


def boot_time() -> int:
    """When the kernel started, in epoch seconds (`btime` of /proc/stat)."""
    for line in Path("/proc/stat").read_text().splitlines():
        if line.startswith("btime "):
            return int(line.split()[1])
    raise ValueError("no btime in /proc/stat")


def addresses() -> list[str]:
    """Return the addresses from which this host's Diamond may reach carbon."""
    import psutil  # Salt needs it too, but Diamond, which shares this package, does not have it

    families = socket.AF_INET, socket.AF_INET6
    interfaces = [
        [it.address.partition("%")[0] for it in each if it.family in families]
        for each in psutil.net_if_addrs().values()
    ]
    # Kubernetes puts the address of each of its services on one interface, which then comes last
    found = [it for each in sorted(interfaces, key=len) for it in each]
    remote = [it for it in found if not it.startswith(("127.", "fe80:")) and it != "::1"]
    return sorted(set(remote[:MAX_ADDRESSES]))


def server(settings: Settings, found: daemons.Found, problems: list[Problem]) -> Payload:
    """The `ceph/server` event: this host, its daemons, and all that is wrong on it."""
    payload = bare_server(
        settings, _distinct([*problems_of_host(settings, found), *found.problems, *problems])
    )
    of_images = (
        one["version"] for one in found.services.values() if containers.of_process(one["pid"]).pid
    )
    payload["ceph_version"] = next(of_images, None) or programs.ceph_version(settings)
    payload["services"] = found.services
    return payload


def bare_server(settings: Settings, problems: list[Problem]) -> Payload:
    """A `ceph/server` event for a host that could not be inspected: `services` is null."""
    return {
        "fqdn": settings.fqdn,
        "hostname": settings.hostname,
        "addresses": addresses(),
        "boot_time": boot_time(),
        "ceph_version": None,
        "agent_version": __version__,
        "services": None,
        "problems": problems,
        "manage": settings.manage,
        "host_digest": digest.last(settings),
        "period": settings.heartbeat_period,
        "sent_at": time.time(),
    }


def problems_of_host(settings: Settings, found: daemons.Found) -> list[Problem]:
    """Problems found without querying the cluster. A managed host may have no daemons yet."""
    confs, problems = ceph_conf.find(settings)
    empty = settings.manage and not found.services
    if mon_client.lacks_bindings(found):
        problems.append(mon_client.no_binding_problem())
    if not confs and not problems and not empty:
        problems.append(ceph_conf.no_conf_problem(settings))
    if not found.services and not found.problems and not empty:
        problems.append(no_daemons(settings))
    known = {conf.fsid for conf in confs}
    for fsid, monitor in found.by_fsid().items():
        name = f"mon.{monitor.socket.id}"
        if confs and fsid not in known and None not in known:
            problems.append(
                problem(
                    "fsid_mismatch",
                    f"{name} belongs to cluster {fsid}, but no ceph.conf here has that fsid "
                    f"(found {', '.join(str(item) for item in known)})",
                    "Correct fsid = in the ceph.conf of this host, or add that cluster's file",
                )
            )
        try:
            # A connected watch no longer needs its keyring, but its next start would.
            conf = ceph_conf.of_monitor(settings, fsid)
            who = ceph_conf.credentials(settings, conf)
            problems += filter(None, [ceph_conf.fallback_problem(settings, conf, who)])
        except AgentError as error:
            problems.append(error.problem)
        if not monitor.in_quorum:
            problems.append(not_in_quorum(monitor))
    return problems


def no_daemons(settings: Settings) -> Problem:
    return problem(
        "no_daemons",
        f"No admin socket of a Ceph daemon was found in {settings.run_dir}",
        f"{MONITOR_HOST_REQUIRED} If this host has daemons, start them, or set calamari: run_dir: "
        "in the minion's configuration to the directory of their admin sockets",
    )


def not_in_quorum(monitor: daemons.Monitor) -> Problem:
    state = monitor.status.get("state")
    return problem(
        "not_in_quorum",
        f"mon.{monitor.socket.id} of cluster {monitor.fsid} is not in quorum (it is {state})",
        "Start enough monitors for a quorum and check that they reach each other: "
        f"ceph daemon {monitor.socket.path} mon_status",
    )


def cluster(settings: Settings, conf: ceph_conf.ClusterConf, monitor: daemons.Monitor) -> Payload:
    """The `ceph/cluster/<fsid>` event of the heartbeat: versions only.

    Raises AgentError and CommandError when the cluster cannot be queried.
    """
    with mon_client.connect(settings, conf) as client:
        status = cluster_status.cleaned(client.json("status"))
        versions, unusable = cluster_status.epochs_in(status)
        fetchers: dict[str, Callable[[], SyncObject | None]] = {
            "health": lambda: maps.health(client),
            "pg_summary": lambda: maps.pg_summary_in_time(client),
            "config": lambda: maps.config(client, monitor.socket),
        }
        if not maps.manager_available(status):
            del fetchers["pg_summary"]
        for name, fetch in fetchers.items():
            try:
                if fetched := fetch():
                    versions[name] = fetched.version
            except UnusableReply as error:
                unusable[name] = error
    return event(
        settings, conf.name, monitor, versions, {}, "heartbeat", unusable
    ) | gateways_member(status)


def event(
    settings: Settings,
    name: str,
    monitor: daemons.Reporting,
    versions: Mapping[str, Version],
    objects: Mapping[str, Payload],
    source: str,
    unusable: Mapping[str, UnusableReply] | None = None,
) -> Payload:
    """One `ceph/cluster/<fsid>` payload. It has no version of what is `unusable`, because the
    server would take that as a confirmation."""
    errors = {name: error.as_sent() for name, error in (unusable or {}).items()}
    payload = {
        "fsid": monitor.fsid,
        "name": name,
        "versions": {name: it for name, it in versions.items() if name not in errors},
        "objects": dict(objects),
        "source": source,
        "leader": monitor.leads,
        "period": settings.pulse_period if source == "watch" else settings.fallback_period,
        "sent_at": time.time(),
    }
    return payload | ({"unusable": errors} if errors else {})


def gather(settings: Settings, skip: tuple[str, ...] = ()) -> tuple[Payload, dict[str, Payload]]:
    """Both payloads, without the clusters in `skip`. Ceph's errors become problems."""
    found = daemons.discover(settings)
    clusters: dict[str, Payload] = {}
    problems: list[Problem] = []
    for fsid, monitor in found.by_fsid().items():
        if not monitor.in_quorum:
            continue
        try:
            if fsid not in skip:
                clusters[fsid] = cluster(settings, ceph_conf.of_monitor(settings, fsid), monitor)
        except AgentError as error:
            problems.append(error.problem)
        except CommandError as error:
            problems.append(command_problem(settings, fsid, error))
    return server(settings, found, problems), clusters


def command_problem(settings: Settings, fsid: str, error: CommandError) -> Problem:
    """The problem behind a failed query: a timeout or, usually, missing caps."""
    if isinstance(error, UnusableReply):
        return error.as_problem()
    if error.code == errno.ETIMEDOUT:
        return problem(
            "command_failed",
            f"Cluster {fsid} did not report its status in time: {error.message}",
            "See on a monitor's host whether the monitors are overloaded or holding an election: "
            "ceph daemon mon.ID mon_status; the agent retries automatically",
        )
    if error.code not in (errno.EACCES, errno.EPERM):
        return problem(
            "command_failed",
            f"The status of cluster {fsid} could not be read: {error.message}",
            "salt-call ceph.diagnose  # on the host",
        )
    conf = None
    with contextlib.suppress(AgentError):
        conf = ceph_conf.of_monitor(settings, fsid)
    return problem(
        "command_failed",
        f"Cluster {fsid} refused to report its status: {error.message}",
        cap_fixes.grant(settings.client_name, conf, cap_fixes.READ_ONLY),
    )


def _distinct(problems: list[Problem]) -> list[Problem]:
    return list({(item["code"], item["message"]): item for item in problems}.values())


# -- state shared by the watch engine and the scheduled heartbeat -------------------------------


@dataclass(frozen=True)
class WatchState:
    """What the watch engine wrote last: which clusters it watches, and why not the others."""

    fresh: bool
    clusters: dict[str, Problem | None]

    @property
    def watched(self) -> tuple[str, ...]:
        return tuple(fsid for fsid, found in self.clusters.items() if self.fresh and not found)

    @property
    def problems(self) -> list[Problem]:
        return [found for found in self.clusters.values() if self.fresh and found]


def write_watch_state(settings: Settings, clusters: Mapping[str, Problem | None]) -> None:
    """Record that the engine is alive, and each cluster's problem (None: it is watched)."""
    text = json.dumps({"at": time.time(), "clusters": dict(clusters)})
    programs.replace(settings.make_state_dir() / "watch.json", text)


def read_watch_state(settings: Settings) -> WatchState:
    """The engine's last state; not fresh after three keepalive periods without an update."""
    try:
        saved = json.loads((settings.state_dir / "watch.json").read_text())
        age = time.time() - float(saved["at"])
        return WatchState(0 <= age < 3 * settings.pulse_period, dict(saved["clusters"]))
    except (OSError, ValueError, KeyError, TypeError):
        return WatchState(False, {})


def not_due(settings: Settings) -> tuple[str, ...]:
    """Clusters whose heartbeat may be left out: watched, and sent within the last period."""
    sent = _last_sent(settings)
    now = time.time()
    return tuple(
        fsid
        for fsid in read_watch_state(settings).watched
        if 0 <= now - float(sent.get(fsid, 0)) < settings.fallback_period - 1
    )


def _last_sent(settings: Settings) -> dict[str, float]:
    try:
        return dict(json.loads((settings.state_dir / "heartbeat.json").read_text()))
    except (OSError, ValueError):
        return {}


def remember_sent(settings: Settings, fsids: list[str]) -> None:
    sent = _last_sent(settings) | {fsid: time.time() for fsid in fsids}
    programs.replace(settings.make_state_dir() / "heartbeat.json", json.dumps(sent))
