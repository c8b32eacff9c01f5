"""An OSD, a host, or a CRUSH bucket has failed. One that was stopped counts only if PGs need it."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ..case import Case, Subject
from ..hypothesis import Depth, Hypothesis
from ..symptoms import OF_AN_OSD, SPREADING, Kind, Symptom, Symptoms
from ..wording import listed
from .device_errors import kernel_messages
from .network import paths_of
from .processes import OF_THE_HOST
from .services import IN_HEALTH, IN_LOG

OF_ITS_OWN = "permission", "open_files", "no_space"
"""The reasons in an OSD's log that leave no other suspect. Each has its advice."""
_ADDRESS = re.compile(r"v[12]:\[?([0-9a-fA-F.:]+?)\]?:\d+/")


def hypotheses(case: Case, seen: Symptoms) -> Iterator[Hypothesis]:
    groups = [*_failed_hosts_or_osds(case, seen)]
    hosts = case.layout.by_host(seen.failures)
    if bucket := _bucket(case, {it.key for it, _ in groups if it.kind == "host"}):
        yield _failed(case, seen, bucket, set(bucket.osds) & seen.failures.keys())
    for subject, osds in groups:
        it = _failed(case, seen, subject, osds)
        if subject.kind == "host":
            _add_lost_daemons(case, it)
        is_widespread = len(hosts) >= max(3, len(case.layout.osds_of) / 3)
        if is_widespread and it.depth is Depth.PLACE and subject.kind == "osd":
            it.refute("down_everywhere", count=len(hosts))
        yield it
    for subject, osds in case.hosts_or_osds(seen.osds(Kind.STOPPED), 1):
        if needing := _pools_that_need(case, seen, osds):
            it = Hypothesis(subject, Depth.PLACE, needing, seen.of(*SPREADING), "stopped")
            it.support("was_stopped", osds=osds)
            yield it
    for crash in case.new_crashes:
        kind, _, name = crash.daemon.partition(".")
        if kind == "osd" and name.isdigit() and int(name) not in seen.failures:
            it = Hypothesis(case.osd(int(name)), Depth.PLACE, {Symptom(Kind.SERVICE, crash.daemon)})
            it.support("crashed", daemon=crash.daemon, message=crash.what)
            yield it


def _failed_hosts_or_osds(case: Case, seen: Symptoms) -> Iterator[tuple[Subject, set[int]]]:
    """Yield what has failed. A host's only OSD stands for the host if its monitor has failed too."""
    by_id = case.layout.osd_map.osd_by_id
    for subject, osds in case.hosts_or_osds(seen.failures, 1):
        host = subject.host or ""
        others = [osd for osd in case.layout.osds_of.get(host, ()) if osd not in osds]
        is_whole = not any(by_id[osd].up for osd in others)
        if len(osds) == 1 and is_whole and _lost_monitors(case, host):
            yield case.host(host), osds
        else:
            yield subject, osds


def _lost_monitors(case: Case, host: str) -> dict[str, str]:
    """Return the monitors that a host has lost in this incident, each with its line of MON_DOWN.

    A host whose agent still answers has not failed, whatever has happened to its daemons."""
    if host in case.now.hosts:
        return {}
    by_host = case.layout.addresses_of
    shared = {address for other in by_host if other != host for address in by_host[other]}
    addresses = by_host.get(host, {}).keys() - shared
    pattern = IN_HEALTH["MON_DOWN"]
    earlier = filter(None, map(pattern.match, case.now.earlier_checks.get("MON_DOWN", [])))
    excluded = {found[1] for found in earlier}
    excluded.update(name for work in case.work if work.ended_at is None for name in work.daemons)
    return {
        found[1]: found.string
        for found in filter(None, map(pattern.match, case.now.checks.get("MON_DOWN", [])))
        if found[1] not in excluded and addresses.intersection(_ADDRESS.findall(found.string))
    }


def _add_lost_daemons(case: Case, failed_host: Hypothesis) -> None:
    """Let a failed host explain its monitors and its manager, which would otherwise be suspects."""
    host = failed_host.subject.key
    for monitor, line in _lost_monitors(case, host).items():
        failed_host.also.add(Symptom(Kind.SERVICE, monitor))
        failed_host.support("ceph_reports", check="MON_DOWN", quote=line)
    # Ceph forgets the host of a failed manager, but it is usually named after its host
    for _, found in case.logged(IN_LOG["mgr"]):
        if found[1].partition(".")[0] == host.partition(".")[0]:
            failed_host.also.add(Symptom(Kind.SERVICE, f"mgr.{found[1]}"))


def _failed(case: Case, seen: Symptoms, subject: Subject, osds: set[int]) -> Hypothesis:
    also = seen.of(*SPREADING) | seen.of(*OF_AN_OSD, on=osds) | _pools_that_need(case, seen, osds)
    if len(osds) > 1:  # they report the others as failed when they come back
        also |= seen.of(Kind.DOWN, on=seen.running - {*case.now.down})
    it = Hypothesis(subject, Depth.PLACE, seen.of(Kind.DOWN, on=osds), also)
    if (count := min(seen.failures[osd] for osd in osds)) > 1:
        it.support("flapping", osds=osds, count=count)
    elif osds <= case.logged_failures.keys():
        it.support("is_down", osds=osds)
    else:
        it.support("went_down", osds=osds)
    states = {osd: case.now.processes[osd].state for osd in osds & case.now.processes.keys()}
    if gone := {osd for osd, state in states.items() if state == "gone"}:
        it.support("process_gone", osds=gone)
    if hung := {osd for osd, state in states.items() if state == "hung"}:
        it.support("process_hangs", osds=hung)
    for crash in [each for each in case.now.crashes if each.daemon in {f"osd.{n}" for n in osds}][
        -1:
    ]:
        it.support("crashed", daemon=crash.daemon, message=crash.what)
    if subject.host and gone:
        it.clues += kernel_messages(case, subject.host, OF_THE_HOST)
    for osd in sorted(osds & case.logged_failures.keys())[:1]:
        failure = case.logged_failures[osd]
        it.support("osd_logs", osd=osd, quote=failure.line)
        it.advice = failure.reason if failure.reason in OF_ITS_OWN else ""
    # Its disk or an option ends a process just as a fault of its own does
    if (gone or hung or subject.kind == "osd") and not it.advice and "kernel" not in it.sources:
        it.cannot_check("reason_unknown")
    hosts = case.layout.by_host(osds)
    paths = paths_of(case, case.now)
    probes = [path.probe for path in paths if path.target in hosts]
    is_unreachable = probes and all(
        each.lost == each.sent and each.port != "open" for each in probes
    )
    if is_unreachable and subject.kind != "osd" and hosts.keys().isdisjoint(case.now.hosts):
        it.support("no_pings")
        if subject.kind == "host":
            it.cannot_check("power_or_link")
    return it


def _pools_that_need(case: Case, seen: Symptoms, osds: set[int]) -> set[Symptom]:
    """Without those that only their min_size blocks, which is a fault of their own."""
    osd_map = case.layout.osd_map
    pools = (osd_map.pool_by_id[it] for osd in osds for it in osd_map.pools_by_osd.get(osd, ()))
    return seen.of(
        Kind.INACTIVE, on={it.name for it in pools if it.min_size < it.size or it.size == 1}
    )


def _bucket(case: Case, hosts: set[str]) -> Subject | None:
    """The smallest one that has these hosts and no other, unless it is a root."""
    if len(hosts) < 2:
        return None
    osd_map = case.layout.osd_map
    osds = {osd for host in hosts for osd in case.layout.osds_of[host]}
    paths = {osd: it[0][:-1] for osd, it in osd_map.ancestry.items()}
    for bucket in paths.get(min(osds), []):
        if {osd for osd, path in paths.items() if bucket in path} == osds:
            node = next(it for it in osd_map.tree.nodes if it.id == bucket)
            name = f"the {node.type} {node.name} with {listed(sorted(hosts))}"
            return Subject("bucket", node.name, name, None, tuple(sorted(osds)))
    return None
