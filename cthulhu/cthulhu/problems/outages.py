"""The signs of daemons and agents that are down. Those of one host, rack or site have one name."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator

from ..cluster.lost_gateways import LostGateways
from ..cluster.osd_map import OsdMap
from ..cluster.sync_objects import SyncType
from ..monitoring.notifications.problem import Impact, Problem
from ..work.objects import Objects
from .look import Look
from .pgs import PgWatch

RECOVERY_SECONDS = 1800.0
"""For this long after work, the recovery of the OSDs that it has stopped is still planned."""
OSDS_DOWN = re.compile(r"OSD_(\w+_)?DOWN")
FAILED_HOST = re.compile(r"host (\S+) [^:]*(?:\(\S+\) )?failed")
"""The beginning of a line in which cephadm says that it cannot reach a host."""
DOWN_IN_LINE = {
    "MON_DOWN": re.compile(r"(?P<daemon>mon\.\S+) .*is down(?P<host>)"),
    "CEPHADM_FAILED_DAEMON": re.compile(r"daemon (?P<daemon>\S+) on (?P<host>\S+) is in"),
    "CALAMARI_FAILED_DAEMON": re.compile(r"(?P<daemon>\S+) on (?P<host>\S+):"),
    "CALAMARI_HOST_SILENT": re.compile(r"(?P<daemon>)(?P<host>\S+):"),
}
"""Each line of these health checks names a daemon that is down, or else a host whose agent is."""


class _DownBuckets:
    """Each reader of the fleet asks for them, and finding them walks the CRUSH tree."""

    def __init__(self) -> None:
        self._osd_map: OsdMap | None = None
        self._names: dict[int, str] = {}

    def of(self, osd_map: OsdMap) -> dict[int, str]:
        if osd_map is not self._osd_map:
            self._osd_map = osd_map
            self._names = _down_buckets(osd_map)
        return self._names


class _SeenInQuorum(set[str]):
    """The names of monitors. One that is new is out of the quorum until it has synchronized."""


def outage_signs(look: Look, pgs: PgWatch) -> list[Problem]:
    by_subject: dict[frozenset[str], Problem] = {}
    in_maps = *_osd_signs(look, pgs), *_monitor_signs(look), *_mds_signs(look), *_agent_signs(look)
    for sign in (*in_maps, *_signs_in_checks(look), *_gateway_signs(look)):
        by_subject.setdefault(sign.subjects, sign).checks |= sign.checks
    signs = [*by_subject.values()]
    by_host = defaultdict[str, list[Problem]](list)
    for sign in signs:
        for host in sign.hosts:
            by_host[host].append(sign)
    osd_map = look.view.osd_map
    buckets = look.view.state(_DownBuckets).of(osd_map) if len(by_host) > 1 else {}
    down = {daemon for sign in signs for daemon in sign.objects.daemons}
    for host, own in by_host.items():
        osds = look.hosts.osds_on(host)
        has_osd_up = any(osd_map.osd_by_id[osd].up for osd in osds)
        is_down = not has_osd_up and down.issuperset(look.hosts.daemons("mon", host))
        for sign in own:
            sign.is_host_down = is_down
            sign.name = next((buckets[osd] for osd in osds if osd in buckets), sign.name)
    return signs


def _osd_signs(look: Look, pgs: PgWatch) -> Iterator[Problem]:
    """Yield the OSDs that Ceph's health counts as down, and others for as long as PGs lack them or
    cephadm misses their host."""
    checks = frozenset(filter(OSDS_DOWN.fullmatch, look.checks))
    if _is_muted(look, "OSD_DOWN"):
        return
    lacking = set[int]().union(*pgs.lacking.values())
    missed = lacking | _osds_of_lost_hosts(look)
    for number, since in sorted(pgs.went_down_at.items()):
        osd = look.view.osd_map.osd_by_id[number]
        objects = look.daemon(f"osd.{number}")
        if not osd.up and (number in missed or (osd.in_ and "OSD_DOWN" in checks)):
            sign = _sign(look, f"osd.{number}", objects, since)
            sign.checks = checks
            yield sign
        elif number in lacking:
            sign = _sign(look, f"recovery of osd.{number}", objects, since)
            sign.planned = look.planned([objects], since, RECOVERY_SECONDS)
            sign.recoveries = sign.subjects
            sign.hosts = []
            yield sign


def _osds_of_lost_hosts(look: Look) -> set[int]:
    """Return the OSDs of the hosts that cephadm cannot reach, and on which no OSD is up."""
    check = look.checks.get("CEPHADM_HOST_CHECK_FAILED")
    lost: set[int] = set()
    for line in check.detail if check else ():
        if failed := FAILED_HOST.match(line.message):
            osds = look.hosts.osds_on(look.hosts.shortened(failed[1]))
            if not any(look.view.osd_map.osd_by_id[osd].up for osd in osds):
                lost.update(osds)
    return lost


def _signs_in_checks(look: Look) -> Iterator[Problem]:
    for code, pattern in DOWN_IN_LINE.items():
        for line in look.checks[code].detail if code in look.checks else ():
            if match := pattern.match(line.message):
                if match["daemon"]:
                    subject = match["daemon"]
                    objects = look.daemon(subject, match["host"])
                else:
                    subject, objects = _agent_on(look, match["host"])
                sign = _sign(look, subject, objects, look.since(subject, code))
                sign.checks = frozenset([code])
                yield sign


def _monitor_signs(look: Look) -> Iterator[Problem]:
    """Yield the monitors that have left the quorum. Ceph 20 can take minutes to raise MON_DOWN."""
    held = look.view.sync_objects.peek(SyncType.MON_STATUS)
    if held is None or held.data.monmap is None or not held.data.quorum:
        return
    seen = look.view.state(_SeenInQuorum)
    seen.intersection_update(mon.name for mon in held.data.monmap.mons)
    seen.update(held.data.quorum_names)
    if not _is_muted(look, "MON_DOWN"):
        for name in sorted(seen - held.data.quorum_names):
            daemon = f"mon.{name}"
            yield _sign(look, daemon, look.daemon(daemon), look.since(daemon))


def _is_muted(look: Look, code: str) -> bool:
    health = look.health
    is_raised_and_muted = code in health.checks and code not in look.checks
    return is_raised_and_muted or any(mute.code == code for mute in health.mutes)


def _gateway_signs(look: Look) -> Iterator[Problem]:
    """Yield the gateways that are down, and for which cephadm raises no check."""
    if not _is_muted(look, "CEPHADM_FAILED_DAEMON"):
        for daemon, host in look.view.state(LostGateways).hosts.items():
            yield _sign(look, daemon, look.daemon(daemon, host), look.since(daemon))


def _mds_signs(look: Look) -> Iterator[Problem]:
    """Yield the laggy MDS daemons. Ceph raises no check for a rank that no standby can take over."""
    held = look.view.sync_objects.peek(SyncType.MDS_MAP)
    for name, mds in held.data.daemons.items() if held else ():
        if mds.laggy_since and mds.rank >= 0:
            daemon = f"mds.{name}"
            sign = _sign(look, daemon, look.daemon(daemon), look.since(daemon))
            sign.impact = Impact.FILE_SYSTEM_DOWN
            yield sign


def _agent_signs(look: Look) -> Iterator[Problem]:
    for server in look.hosts.servers:
        if server.late:
            subject, objects = _agent_on(look, server.own_name)
            since = server.last_contact.timestamp() if server.last_contact else look.since(subject)
            yield _sign(look, subject, objects, since)


def _agent_on(look: Look, host: str) -> tuple[str, Objects]:
    """Return the subject and the objects for the agent of a host."""
    name = look.hosts.shortened(host)
    return f"the agent of {name}", Objects.of(hosts=[name])


def _sign(look: Look, subject: str, objects: Objects, since: float) -> Problem:
    return Problem(
        name=f"host/{min(objects.hosts, default=subject)}",
        topic="outage",
        title=subject,
        subjects=frozenset([subject]),
        objects=objects,
        hosts=sorted(objects.hosts),
        since=since,
        planned=look.planned([objects], since),
        page="health",
    )


def _down_buckets(osd_map: OsdMap) -> dict[int, str]:
    """Return for each OSD the largest bucket of several hosts around it in which no OSD is up."""
    nodes = {node.id: node for node in osd_map.tree.nodes}
    members = defaultdict[int, list[int]](list)
    for osd, paths in osd_map.ancestry.items():
        for bucket in paths[0] if paths and osd in osd_map.osd_by_id else ():
            members[bucket].append(osd)
    names: dict[int, str] = {}
    hosts = osd_map.hostname_by_osd
    for bucket, osds in sorted(members.items(), key=lambda item: len(item[1])):
        if any(osd_map.osd_by_id[osd].up for osd in osds):
            continue
        if len({hosts[osd] for osd in osds if osd in hosts}) > 1:
            names |= dict.fromkeys(osds, f"{nodes[bucket].type}/{nodes[bucket].name}")
    return names
