"""A lost monitor is replaced.

    lost ─► another host passes the trial ─► it leaves the map ─► a new one joins (`monitors`)

In this order: a fourth in a map of three, of which one is dead, would need all others alive. Should
its host come back, what the monitor left there is put aside.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ..scheduler import schedule
from ..snapshot import DISMISSED, SUCCESSOR, AppliedSpec, ClusterSnapshot, MonState
from . import monitors
from .step import Finding, Fulfilled, Step, Wait, on_host


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    wish = snapshot.wish("mon")
    if (
        not snapshot.current
        or not snapshot.mons
        or any(key.startswith("mon ") for key in snapshot.doing)
    ):
        return
    yield from _tidy(snapshot)
    lost = monitors.lost(snapshot)
    if lost and wish is not None and not wish.spec.unmanaged and not monitors.joining(snapshot):
        yield from _replace(snapshot, wish, lost[0])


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
            yield Fulfilled(key)


def _replace(snapshot: ClusterSnapshot, wish: AppliedSpec, mon: MonState) -> Iterator[Finding]:
    policy, key = snapshot.cluster.policy, SUCCESSOR + mon.name
    zone = snapshot.hosts[mon.host or ""].desired.location.get(policy.get("spread") or "")
    if zone and zone == policy.get("arbiter"):
        yield Wait("mon", f"mon.{mon.name} is the arbiter: see `ceph mon set_new_tiebreaker`")
        return
    cluster = replace(snapshot.cluster, annotations={key: "", **snapshot.cluster.annotations})
    without = replace(
        snapshot, cluster=cluster, mons=[each for each in snapshot.mons if each is not mon]
    )
    places = schedule(without, wish.spec, monitors.unfit_hosts(snapshot))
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
                trial = on_host(
                    snapshot, host, "trial", given, headline, key=found.key, about="mon"
                )
                yield trial.noting(key, host.name)
            else:
                yield found
