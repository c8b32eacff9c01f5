"""The row of the fleet for a saved `ceph report`, by the rules of a cluster that is in contact.

A ClusterMonitor gets the report as its only heartbeat. It has no database and no Salt.
"""

from __future__ import annotations

import os
import time
from collections.abc import Callable
from datetime import date
from pathlib import Path
from typing import Any, NamedTuple

from msgspec.structs import replace

from calamari_api.resources.finding import FindingRow
from calamari_api.resources.fleet import FleetRow
from calamari_api.space_left import SpaceLeft
from calamari_api.verdict import Verdict

from ..checkup import catalogue
from ..checkup.check import Facts, Unknown, by_severity
from ..checkup.facts import Versions
from ..checkup.report import facts_of
from ..cluster import saved_report, space_left
from ..cluster.health_verdict import health_verdict
from ..cluster.monitor import ClusterMonitor
from ..cluster.placement import Located
from ..cluster.s3_gateways import take_service_map
from ..cluster.saved_report import SavedReport
from ..cluster.servers import ServerMonitor
from ..cluster.sync_objects import SyncType
from ..cluster.unusable_replies import UnusableReply
from ..config import Config
from ..events.eventer import Eventer
from ..events.stream import Stream
from ..monitoring.notifications.problem import Problem
from ..persistence.store import DirectStore
from ..problems.look import Look
from ..problems.merging import in_cluster
from ..problems.signs import cluster_signs
from ..problems.tracker import Tracker
from ..remote.gateway import Gateway
from ..remote.jobs import Jobs
from . import concerns, notes, repeats
from .overview import osd_counts, version_risks

LIMITS = (
    "A report cannot show the managers, the options, the fill and the SMART data of each OSD, "
    "the clients' I/O and latency, or the OSDs of each PG"
)
NO_CAPACITY = "A report has neither the fill of each OSD nor the OSDs of each PG"
NO_FILL = "A report lacks the fill of each OSD"
PERIOD = 86400
"""Seconds between heartbeats. The report must not become stale while it is being judged."""


class SavedCluster(NamedTuple):
    row: FleetRow
    health: Verdict
    """The verdict on Ceph's own health."""
    status: dict[str, Any]
    """The sections of `ceph status` that the report has."""
    saved_at: str
    limits: str
    """What the report cannot show."""


class _NoStore(DirectStore):
    def later(self, function: Callable[..., object], *args: object) -> None:
        """Store nothing."""


def judge(path: Path, today: date) -> SavedCluster:
    """Read and judge a report. Raises Invalid."""
    report = saved_report.read(path)
    began_at = time.time()
    cluster = _monitor_of(report, "report" if str(path) == "-" else path.name.partition(".")[0])
    facts = facts_of(report, _decoded_maps(cluster), today)
    outcomes = [check.run(facts) for check in catalogue.all_checks()]
    findings = by_severity(row for outcome in outcomes for row in outcome.findings)
    unchecked = sum(outcome.row.state == "not_checked" for outcome in outcomes)
    limits = f"{LIMITS}. So {unchecked} of the checkup's {len(outcomes)} checks have not run"
    # The report was made at another time, so only its own stamps tell when a problem began
    problems = [
        problem if problem.since < began_at else replace(problem, since=0.0)
        for problem in _problems(cluster)
    ]
    row = _row(cluster, report, facts, problems, findings, limits)
    health = health_verdict(cluster.view)
    return SavedCluster(row, health, _status(cluster, report), report.timestamp, limits)


def _monitor_of(report: SavedReport, name: str) -> ClusterMonitor:
    config, store, stream = Config.load(os.devnull), _NoStore(), Stream()
    eventer = Eventer(store, stream)
    servers = ServerMonitor(config, eventer, store, stream)
    jobs = Jobs(Gateway(Path(os.devnull), lambda *_: None, lambda: None))  # it is never started
    fsid = report.fsid()
    cluster = ClusterMonitor(
        fsid, name, config, store, stream, eventer, servers, jobs, lambda _: []
    )
    maps = report.maps()
    heartbeat = {"period": PERIOD, "leader": True, "objects": maps}
    cluster.on_heartbeat("report", heartbeat)
    view = cluster.view
    # No manager is in doubt: the report has what the monitors knew
    view.manager_contact.observe({"versions": dict.fromkeys(SyncType, 1)}, time.time())
    for kind, error in report.unusable().items():
        view.unusable_replies.record(UnusableReply.of(error, kind))
    if view.sync_objects.peek(SyncType.OSD_MAP):
        objects = {pool.poolid: pool.stat_sum.num_objects for pool in report.pool_stats or ()}
        take_service_map(view, report.servicemap, objects)
        if view.sync_objects.peek(SyncType.MON_STATUS):
            hosts = saved_report.monitor_hosts(view.mon_map, view.osd_map)
            quorum = view.mon_status.quorum_names
            located = [Located("mon", mon, host, mon in quorum) for mon, host in hosts.items()]
            servers.on_metadata(fsid, located)
    cluster.client_io.update(stale=False, has_lasted=True)
    return cluster


def _decoded_maps(cluster: ClusterMonitor) -> dict[SyncType, Any]:
    maps: dict[SyncType, Any] = {}
    for kind in SyncType:
        if unusable := cluster.view.unusable_replies.of(kind):
            maps[kind] = Unknown(unusable.sentence)
        elif held := cluster.sync_objects.peek(kind):
            maps[kind] = held.data
    return maps


def _problems(cluster: ClusterMonitor) -> list[Problem]:
    now = time.time()
    tracker = Tracker()
    tracker.update(cluster_signs(Look(cluster, [], now), [], []), now)
    return [in_cluster(problem, cluster) for problem in tracker.current()]


def _row(
    cluster: ClusterMonitor,
    report: SavedReport,
    facts: Facts,
    problems: list[Problem],
    findings: list[FindingRow],
    limits: str,
) -> FleetRow:
    health = health_verdict(cluster.view)
    stated = [*notes.ceph_notes(cluster, health), *notes.finding_notes(cluster, findings)]
    checks = notes.other_check_notes(cluster, problems)
    listed = repeats.with_findings(cluster, [*problems, *checks], findings)
    listed += notes.beside_problems(stated)
    listed.append(notes.note(cluster.fsid, "health", "info", limits, "report"))
    judged = concerns.judge(listed)
    return FleetRow(
        id=cluster.fsid,
        name=cluster.name,
        rank=1,
        labels={},
        verdict=judged.verdict,
        verdict_now=judged.verdict_now,
        standing_risks=judged.standing_risks,
        health=None if health.is_unknown else cluster.view.health.level,
        concerns=judged.concerns,
        work=[],
        osds=osd_counts(cluster),
        io=None,
        attention=concerns.as_attention(stated),
        stale=False,
        versions=facts[Versions].running,
        version_risks=version_risks(cluster, findings),
        raw_used_bytes=report.osd_sum.kb_used << 10 if report.osd_sum else None,
        raw_bytes=report.osd_sum.kb << 10 if report.osd_sum else None,
        stored_bytes=None,
        safe_bytes=None,
        safe_reached_at=None,
        host_verdict=Verdict.unknown(NO_CAPACITY),
        analysed_at=None,
        space_left=_space_left(cluster),
    )


def _space_left(cluster: ClusterMonitor) -> SpaceLeft | None:
    """Return what the OSD map tells: the OSDs that are nearfull or full, and the reached quotas."""
    if not cluster.sync_objects.peek(SyncType.OSD_MAP):
        return None
    return space_left.judge(cluster.view.osd_map, space_left.Figures(), NO_FILL)


def _status(cluster: ClusterMonitor, report: SavedReport) -> dict[str, Any]:
    view = cluster.view
    status: dict[str, Any] = {}
    if view.sync_objects.peek(SyncType.HEALTH):
        checks = {
            code: {"summary": check.summary, "muted": code not in view.health.unmuted}
            for code, check in view.health.checks.items()
        }
        status["health"] = {"status": view.health.level, "checks": checks}
    if view.sync_objects.peek(SyncType.MON_STATUS):
        status["quorum_names"] = sorted(view.mon_status.quorum_names)
        status["monmap"] = {"num_mons": len(view.mon_map.mons)}
    if osds := osd_counts(cluster):
        status["osdmap"] = {"num_osds": osds.total, "num_up_osds": osds.up, "num_in_osds": osds.in_}
    if report.num_pg_by_state is not None and report.pool_stats is not None:
        counts = sorted(report.num_pg_by_state, key=lambda each: -each.num)
        status["pgmap"] = {
            "pgs_by_state": [{"state_name": each.state, "count": each.num} for each in counts],
            "num_pools": len(report.pool_stats),
            "num_objects": sum(pool.stat_sum.num_objects for pool in report.pool_stats),
            "bytes_used": report.osd_sum.kb_used << 10 if report.osd_sum else 0,
            "bytes_total": report.osd_sum.kb << 10 if report.osd_sum else 0,
        }
    return status
