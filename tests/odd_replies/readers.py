"""What reads Ceph's replies, other than the server's maps. Each is a function of a `Stage`."""

from __future__ import annotations

import json
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from types import SimpleNamespace
from typing import Any
from unittest.mock import patch

import msgspec

from calamari_agent import (
    cephx,
    cephx_sessions,
    daemons,
    heartbeat,
    identities,
    maps,
    orchestrator,
    preview,
)
from calamari_agent.admin_socket import AdminSocketError
from calamari_agent.cephfs import removal, schedules
from calamari_agent.cephfs import sessions as fs_sessions
from calamari_agent.connections import check
from calamari_agent.connections.metadata import DaemonList
from calamari_agent.latency import LatencySampler
from calamari_agent.managing import keys, osd_ids
from calamari_agent.nfs import pool as nfs_pool
from calamari_agent.protocol.checks import FILESYSTEM, MAPPED_DAEMONS, POOL
from calamari_agent.protocol.problems import CommandError, UnusableReply
from calamari_agent.rbd import mirror_daemons
from calamari_agent.reporter import Reporter
from calamari_agent.s3 import endpoints, zone_pools, zone_sync
from calamari_agent.subvolumes import mgr as subvolumes_mgr
from cthulhu.availability import live_state
from cthulhu.checkup import facts, sources
from cthulhu.cluster.cluster_log import rows_of_reply
from cthulhu.cluster.command_output import read_reply, typed
from cthulhu.cluster.osd_perf import commit_ms_in
from cthulhu.cluster.placement import Located
from cthulhu.cluster.s3_gateways import S3Gateways
from cthulhu.cluster.space import read_osds, read_quota_usage
from cthulhu.declared import deleting
from cthulhu.errors import Conflict
from cthulhu.incidents.collector import Collector
from cthulhu.incidents.latency import Sample
from cthulhu.monitoring.prometheus import exporter, statistics
from cthulhu.monitoring.prometheus.families import Families
from cthulhu.movement import calculator, schedulers
from cthulhu.movement.model import jobs
from cthulhu.movement.model.monitors import Quorum
from cthulhu.orchestrator import multisite
from cthulhu.persistence.connections import Findings
from cthulhu.problems.unclean_watch import PoolStats
from cthulhu.rados.configuration import mclock
from cthulhu.rados.holds import headroom
from cthulhu.rados.holds import settings as holds
from cthulhu.rados.osds import safety
from cthulhu.recovery import deploying
from cthulhu.requests import query_expectations as expected
from cthulhu.resource import discover
from cthulhu.storage.breakdown import statistics as pool_statistics
from cthulhu.storage.cephfs import clients, pools
from cthulhu.storage.cephx.sessions import Session
from cthulhu.storage.rbd import tasks as rbd_tasks
from cthulhu.storage.subvolumes import creation

from .replaying import Stage

Reader = Callable[[Stage], Any]
RESOURCES = discover([])


def _live_state(stage: Stage) -> Any:
    state = live_state.read(stage.view(), ["osd.0"])
    # An OSD whose PGs were not listed makes them count as unknown
    return (
        None if state.unknown_pgs else msgspec.structs.replace(state, quorum_since=0, quorum_age=0)
    )


def _identities(stage: Stage) -> Any:
    """Both names were free when the request was made."""
    refused = []
    for kind, name in ((POOL, "rbd"), (FILESYSTEM, "shared")):
        try:
            identities.require(stage.client, json.dumps([[kind, name, None]]))
        except UnusableReply:
            raise
        except CommandError:
            refused.append(name)
    return refused


def _emptiness_of_file_system(stage: Stage) -> Any:
    ranks = removal._ranks(stage.client, {"fscid": 0, "filesystem": ""})
    return ranks, removal._is_empty(stage.client, {"data_pools": [1, 2], "flags": 1})


def _data_of_cluster(stage: Stage) -> Any:
    engine = SimpleNamespace(cluster_of=lambda _: SimpleNamespace(view=stage.view()))
    why = deleting._data(engine, stage.fsid)
    return None if "is not known" in why else why


def _expectations(stage: Stage) -> Any:
    asked = [
        expected.DeviceClassExists("none", False),
        expected.OptionIs("osd", "none", None),
        expected.ModuleIs("none", False),
    ]
    return expected.all_confirmed(asked, stage.view().ask)


def _ok_to_stop(stage: Stage) -> Any:
    view = stage.view()
    view.check_stop = lambda _: safety.Verdict.ok()
    return safety.ok_to_stop(view, [0]).verdict, safety.ok_to_stop(view, [0, 1, 2]).verdict


def _realm(stage: Stage) -> Any:
    risks = multisite.risks(stage.view(), "20.2.4")
    return None if any("cannot be used" in risk.detail for risk in risks) else risks


def _sessions(stage: Stage, module: Any, kind: str, listing: Callable[[], Any]) -> Any:
    """Return the sessions of the daemons of a kind on all hosts, asked on their admin sockets."""

    def ask_each(_settings, _fsid, _kind, _names, prefixes, _limit):
        answers = {}
        for socket in (it for it in stage.sockets if it.type == kind):
            with suppress(AdminSocketError):  # a standby has no sessions
                path = str(socket.path)
                answers[socket.id] = [stage.client.json(it, socket=path) for it in prefixes]
        return answers

    with patch.object(module, "ask_each", ask_each):
        return listing()


def _users_of_monitors(stage: Stage) -> Any:
    arguments = {"fsid": stage.fsid, "monitors": []}
    listing = partial(cephx_sessions._listed, stage.client, arguments)
    found = typed(_sessions(stage, cephx_sessions, "mon", listing), dict[str, list[Session]])
    return {name: [it.entity for it in listed] for name, listed in found.items()}


def _clients_of_file_system(stage: Stage) -> Any:
    wanted = {socket.id: "shared" for socket in stage.sockets if socket.type == "mds"}
    listing = partial(fs_sessions.listed, stage.settings, {"fsid": stage.fsid, "daemons": wanted})
    found = _sessions(stage, fs_sessions, "mds", listing)
    rows = [clients._row("shared", it) for listed in found.values() for it in listed]
    # The server takes an MDS that is left out as silent
    return None if wanted and not found else [(row.user, row.root) for row in rows]


def _cephx_users(stage: Stage) -> Any:
    return [(user["entity"], user["caps"]) for user in cephx._list(stage.client, {})["users"]]


def _headroom(stage: Stage) -> Any:
    view = stage.view()
    fills, failsafe = headroom.read_figures(view)
    if headroom.unreported(view.osd_map, fills):
        return None
    # Another number is another limit, so only the OSDs for which there is one are compared
    headroom.limit_of(view.osd_map, fills, failsafe)
    return sorted(fills)


CHECKS: dict[str, Reader] = {
    "users of monitors": _users_of_monitors,
    "clients of a file system": _clients_of_file_system,
    "cephx users": _cephx_users,
    "NFS pool": lambda stage: nfs_pool.exists(stage.client),
    "orchestrator": lambda stage: orchestrator.backend(stage.client, {}),
    "admission": _live_state,
    "daemons of hosts": lambda stage: stage.view().ask([(MAPPED_DAEMONS, {})]),
    "identities": _identities,
    "OSD ids": lambda stage: [
        (osd["osd"], osd["uuid"], osd["state"]) for osd in osd_ids.osds_of(stage.client)
    ],
    "empty file system": _emptiness_of_file_system,
    "space of file systems": lambda stage: pools.space(stage.view()),
    "empty cluster": _data_of_cluster,
    "safe to destroy": lambda stage: safety.safe_to_destroy(stage.view(), [0]).verdict,
    "ok to stop": _ok_to_stop,
    "multi-site": _realm,
    "held option": lambda stage: holds.Option("mon", "none", "1").read(stage.view()),
    "held balancer": lambda stage: holds.Balancer().read(stage.view()),
    "room for a higher full ratio": _headroom,
    "expectations": _expectations,
}
"""Each returns what a decision rests on, or None for unknown."""


def _server_takes(stage: Stage, payload: dict[str, Any]) -> None:
    view = stage.view()
    view.manager_contact.observe(payload, 0.0)
    view.state(S3Gateways).observe(payload)
    assert not view.manager_contact.lost
    assert isinstance(view.manager_contact.standbys, int | None)
    msgspec.convert(payload.get("daemons", []), list[Located])
    pgmap = payload.get("status", {}).get("pgmap", {})
    assert all(isinstance(pgmap[name], int | float) for name in pgmap.keys() - {"pgs_by_state"})


def _watch_of_connection(stage: Stage) -> Any:
    monitor = SimpleNamespace(fsid=stage.fsid, socket=None, leads=True)
    more = DaemonList(stage.client).member
    with patch.object(stage.client, "settings", stage.connected_settings):
        payload = Reporter(stage.settings, "ceph", stage.client, lambda: monitor, more).poll(
            True, {"config"}
        )
    unusable = payload.get("unusable", {})
    assert {*payload["objects"], *unusable} >= {*maps.SYNC_TYPES}
    assert ("daemons" in payload) != ("daemons" in unusable)
    assert len({error["command"] for error in unusable.values()}) <= 1
    _server_takes(stage, payload)
    return None if unusable else payload


def _heartbeat(stage: Stage) -> Any:
    monitor = daemons.Monitor(stage.socket, {"monmap": {"fsid": stage.fsid}})
    with patch.object(maps, "_ask_local", lambda *_: {}):
        payload = heartbeat.cluster(stage.settings, stage.client.conf, monitor)
    assert {*payload["versions"], *payload.get("unusable", ())} == {*maps.SYNC_TYPES}
    _server_takes(stage, payload)
    return None if "unusable" in payload else payload


def _latency(stage: Stage) -> Any:
    sample = LatencySampler(stage.client).sample({"pgmap": {"read_op_per_sec": 1}})
    return sample and msgspec.convert(sample, Sample)


def _check_of_connection(stage: Stage) -> Any:
    with patch.object(stage.client, "settings", stage.connected_settings):
        found = json.loads(json.dumps(check.run(stage.settings.state_dir)))
    if "refusal" not in found:
        return msgspec.convert(found, Findings)
    assert found["refusal"]["code"] == "unusable_reply"
    return None


def _prometheus(stage: Stage) -> Any:
    found = typed(stage.view().ask([(exporter.STATISTICS, {})])[0], statistics.Statistics)
    statistics.of_managers(Families(stage.fsid), found)
    return found


def _capacity(stage: Stage) -> Any:
    view = stage.view()
    reading = calculator.read(view)
    calculator._add_monitors(reading, view)
    return Quorum(jobs.layout_of(reading), reading)


def _incident(stage: Stage) -> Any:
    found = SimpleNamespace(pgs={1: {"peering": 1}}, checks={"RECENT_CRASH": []}, crashes=[])
    collector = SimpleNamespace(_view=stage.view(), _round=found)
    Collector._blocking(collector)
    Collector._crashes(collector, 0.0)
    return found


def _mclock(stage: Stage) -> Any:
    with suppress(Conflict):
        mclock.check_mclock(stage.view(), "osd_max_backfills", "osd")


def _rows_of(name: str) -> Reader:
    def read(stage: Stage) -> Any:
        view, resource = stage.view(), RESOURCES[name]
        rows = resource.rows(view)
        if resource.singleton:
            return msgspec.json.encode(resource.judged(view, rows, False))
        return msgspec.json.encode([*rows, *(resource.one(view, row) for row in rows[:1])])

    return read


def _fact(kind: type) -> Reader:
    source = next(it for it in sources.SOURCES if it.kind is kind)
    return lambda stage: source.read(stage.view())


_LISTED = (
    *("config_option", "crash", "device", "device_class", "df", "mgr", "mgr_module"),
    *("mon_metadata", "osd_df", "pg", "pool_stats", "stats", "status"),
)
_FACTS = facts.Versions, facts.MonitorHosts, facts.Options, facts.PoolUsage, facts.Scrubs
OTHERS: dict[str, Reader] = {
    "watch": _watch_of_connection,
    "heartbeat": _heartbeat,
    "latency": _latency,
    "check of a connection": _check_of_connection,
    "prometheus": _prometheus,
    "capacity": _capacity,
    "fill of the OSDs": lambda stage: read_osds(stage.view()),
    "usage of quotas": lambda stage: read_quota_usage(stage.view()),
    "incident": _incident,
    "PGs with statistics": lambda stage: list(
        RESOURCES["pg"].fetch(stage.view(), {"stats": ["true"], "pool": ["1"]}).value
    ),
    "options of a daemon": lambda stage: RESOURCES["config_option"].select(
        stage.view(), [], {"daemon": ["osd.0"]}
    ),
    "serving file systems": lambda stage: subvolumes_mgr.serving(stage.client),
    "S3 pools": lambda stage: vars(zone_pools.Pools(stage.client)),
    "S3 endpoints": lambda stage: endpoints.in_service_map(stage.client.json("service dump")),
    "pools of a preview": lambda stage: preview._pools(stage.client),
    "acting sets of a preview": lambda stage: preview._require_plain_acting_sets(stage.client),
    "snapshot schedules": lambda stage: schedules.listed(stage.client, {"filesystem": "shared"}),
    "rbd-mirror daemons": lambda stage: mirror_daemons.read(stage.client),
    "gateways of a zone": lambda stage: zone_sync._count_gateways(stage.client, "default"),
    "window of the data log": lambda stage: zone_sync._log_window(stage.client),
    "type of a new key": lambda stage: keys._type(stage.client, "osd.0"),
    "mClock": _mclock,
    "limits on backfills": lambda stage: schedulers.limits_of(stage.view(), [0]),
    "statistics of pools": lambda stage: pool_statistics.read(stage.view()).pools,
    "tasks of RBD": lambda stage: rbd_tasks.read(stage.view()),
    "recovery of pools": lambda stage: read_reply(stage.view(), "osd pool stats", list[PoolStats]),
    "commit latency": lambda stage: commit_ms_in(stage.view().ask([("osd perf", {})])[0]),
    "log": lambda stage: rows_of_reply(
        stage.view().ask([("log last", {"num": 3, "level": "debug"})])[0]
    ),
    "data pools": lambda stage: creation._data_pools(stage.view(), "shared"),
    "mirroring daemons": lambda stage: deploying.has_daemon(stage.view()),
    **{f"resource {name}": _rows_of(name) for name in _LISTED},
    **{f"fact {kind.__name__}": _fact(kind) for kind in (*_FACTS, facts.Disks)},
}
