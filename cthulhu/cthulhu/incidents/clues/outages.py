"""Daemons that have gone down or crashed, grouped by host and by CRUSH bucket."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterator
from datetime import datetime

from ..case import LEAD, Case, Clue, Note, Subject, listed, names_of

FLAPPING = 900.0
"""Seconds in which an earlier outage of the same OSD counts."""
_STOPPED = re.compile(r"osd\.(\d+) marked itself down")
_MON_DOWN = re.compile(r"(mon\.\S+) .*is down")


def clues(case: Case) -> Iterator[Clue | Note]:
    failures, stopped = _failures(case)
    if stopped:
        yield Note("stopped", f"{names_of(stopped)}: stopped in an orderly way, which is no fault.")
    by_host = defaultdict[str, set[int]](set)
    for osd in failures:
        by_host[case.layout.host_of(osd)].add(osd)
    osds = case.layout.osd_map.osd_by_id
    whole = {
        host
        for host, failed in by_host.items()
        if host and all(it in failed or not osds[it].in_ for it in case.layout.osds_of[host])
    }
    if bucket := _bucket(case, whole):
        yield Clue(bucket, 75, f"The OSDs of all its {len(whole)} hosts have gone down")
    elif is_widespread(case):
        text = f"OSDs on {len(by_host)} hosts have gone down, so no single host explains it."
        yield Note("outages", text)
    else:
        for host, failed in by_host.items():
            if host in whole and len(failed) > 1:
                yield from _of_host(case, host, max(failures[it] for it in failed))
            else:
                yield from (_of_osd(case, osd, failures[osd]) for osd in failed)
    for crash in case.now.crashes:
        kind, _, name = crash.daemon.partition(".")
        is_osd = kind == "osd" and name.isdigit()
        subject = case.osd(int(name)) if is_osd else Subject("daemon", crash.daemon, crash.daemon)
        yield Clue(subject, 50, f"{crash.daemon} has crashed: {crash.what}")
    for found in filter(None, map(_MON_DOWN.match, case.now.checks.get("MON_DOWN", []))):
        yield Clue(Subject("daemon", found[1], found[1]), 45, f"{found[1]} is out of the quorum")


def is_widespread(case: Case) -> bool:
    hosts = {case.layout.host_of(osd) for osd in _failures(case)[0]}
    return len(hosts) >= max(3, len(case.layout.osds_of) / 3)


def _failures(case: Case) -> tuple[Counter[int], set[int]]:
    """How often each OSD has failed, if it has during the incident; and those that were stopped."""
    stops = [
        (int(found[1]), datetime.fromisoformat(it.when).timestamp())
        for it in case.timeline
        if it.kind == "log" and (found := _STOPPED.match(it.text))
    ]
    counts, failed, stopped = Counter[int](), set[int](), set[int]()
    for when, row in case.changes:
        if (row.kind, row.field, row.after) != ("osd", "up", "false"):
            continue
        osd, is_recent = int(row.name.removeprefix("osd.")), when >= case.opened_at - LEAD / 2
        if any(osd == it and abs(when - at) < LEAD for it, at in stops):
            stopped |= {osd} if is_recent else set()
        elif when >= case.opened_at - FLAPPING:
            counts[osd] += 1
            failed |= {osd} if is_recent else set()
    known = case.layout.osd_map.osd_by_id
    return Counter({osd: counts[osd] for osd in failed if osd in known}), stopped - failed


def _how_often(count: int) -> str:
    return f"{count} times in a short while" if count > 1 else "without being stopped"


def _of_osd(case: Case, osd: int, count: int) -> Clue:
    return Clue(case.osd(osd), 45 + 10 * (count > 1), f"osd.{osd} went down {_how_often(count)}")


def _of_host(case: Case, host: str, count: int) -> Iterator[Clue]:
    text = f"All OSDs of {host} went down {_how_often(count)}"
    yield Clue(case.host(host), 60 + 15 * (count > 1), text)
    yield Clue(case.link(host), 20, text, accuses=False)
    probes = [
        probe
        for evidence in case.now.hosts.values()
        for address, probe in evidence.probes.items()
        if address in case.layout.addresses_of[host]
    ]
    if probes and set(case.layout.osds_of[host]) <= set(case.now.down):
        if all(it.lost == it.sent for it in probes):
            yield Clue(case.host(host), 10, "It answers no ping, so it is off or cut off")
        elif not any(it.lost or it.large_lost for it in probes):
            yield Clue(case.host(host), 5, "It answers small and large pings")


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
