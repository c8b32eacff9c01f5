"""Replaces a lost monitor.

    preflight check on another host ─► removal from the monmap ─► a new one joins (`monitors`)

The order matters: adding a fourth to three, of which one is dead, would need all others alive. If
the lost host comes back, the old monitor's data is moved aside.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ..scheduler import schedule
from ..snapshot import DISMISSED, SUCCESSOR, AppliedSpec, ClusterSnapshot, MonState
from . import monitors
from .step import Finding, Finished, Step, Wait, on_host


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    applied = snapshot.service("mon")
    if not snapshot.current or not snapshot.mons or snapshot.has_step("mon "):
        return
    yield from _tidy(snapshot)
    lost = monitors.lost(snapshot)
    if lost and applied and not applied.spec.unmanaged and not monitors.joining(snapshot):
        yield from _replace(snapshot, applied, lost[0])


def _tidy(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    remains = {daemon.id: host for host, daemon in snapshot.daemons(DISMISSED)}
    out = {mon.name for mon in snapshot.mons if not mon.in_quorum}
    for key in [key for key in snapshot.cluster.annotations if key.startswith(SUCCESSOR)]:
        name = key.removeprefix(SUCCESSOR)
        host = remains.get(name)
        if host is not None and host.online:
            headline = f"Removing what mon.{name} left on {host.name}"
            given = {"name": f"mon.{name}", "last": True}
            yield on_host(
                snapshot, host, "remove", given, headline, key=f"remains of mon.{name}", about="mon"
            )
        elif host is None and name not in out:
            yield Finished(key)


def _replace(snapshot: ClusterSnapshot, applied: AppliedSpec, mon: MonState) -> Iterator[Finding]:
    policy, key = snapshot.cluster.policy, SUCCESSOR + mon.name
    zone = snapshot.hosts[mon.host or ""].desired.location.get(policy.get("spread") or "")
    if zone and zone == policy.get("arbiter"):
        yield Wait("mon", f"mon.{mon.name} is the arbiter: see `ceph mon set_new_tiebreaker`")
        return
    cluster = replace(snapshot.cluster, annotations={key: "", **snapshot.cluster.annotations})
    without = replace(
        snapshot, cluster=cluster, mons=[each for each in snapshot.mons if each is not mon]
    )
    places = schedule(without, applied.spec, snapshot.failed_hosts("mon"))
    new = [
        place for place in places.chosen if all(place.host.name != m.host for m in snapshot.mons)
    ]
    if not new:
        yield Wait(
            "mon",
            f"mon.{mon.name} on {mon.host} is lost, and no host can take its place. {places.why}",
        )
    elif len(new) > 1 and any(isinstance(found, Step) for found in monitors.steps(snapshot)):
        return  # the successor of another comes first
    elif snapshot.cluster.annotations.get(key) == new[0].host.name:
        yield monitors.gone(snapshot, mon.name)
    else:
        host = new[0].host
        for found in monitors.add(snapshot, new[0]):
            if isinstance(found, Step) and found.mon_number is not None:
                given = found.plan.note["first"]["arguments"]
                headline = f"Checking whether {host.name} can replace mon.{mon.name}"
                preflight = on_host(
                    snapshot, host, "trial", given, headline, key=found.key, about="mon"
                )
                yield preflight.annotating(key, host.name)
            else:
                yield found
