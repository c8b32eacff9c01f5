"""Enables stretch mode (two data zones and an arbiter) once all monitors and OSDs exist."""

from __future__ import annotations

from collections.abc import Iterator

from calamari_api.resources.crush_rule import StepInput

from ...cluster.crush_steps import parse
from ...cluster.osd_map import OsdMap
from ...requests.plan import Command, Plan
from ..snapshot import ClusterSnapshot
from . import locations, osds
from .step import Finding, Wait, by_monitors

KEY = RULE = "stretch"


def is_due(snapshot: ClusterSnapshot) -> bool:
    is_on = snapshot.osd_map and snapshot.osd_map.stretch_mode.get("stretch_mode_enabled")
    return bool(snapshot.cluster.policy.get("arbiter")) and not is_on


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    applied, kind = snapshot.service("mon"), snapshot.cluster.policy.get("spread") or ""
    is_idle = snapshot.current and not snapshot.in_progress
    if not (is_due(snapshot) and is_idle and snapshot.osd_map and applied):
        return
    zones = {
        mon.name: snapshot.hosts[mon.host].desired.location.get(kind)
        for mon in snapshot.mons
        if mon.host and mon.in_quorum
    }
    arbiters = [name for name, zone in zones.items() if zone == snapshot.cluster.policy["arbiter"]]
    if len(zones) != applied.spec.placement.count or not arbiters or any(osds.steps(snapshot)):
        yield Wait("mon", "Stretch mode begins when all monitors and OSDs are deployed")
        return
    if why := _why_no_sites(snapshot, snapshot.osd_map, kind):
        yield Wait("mon", f"Stretch mode begins when {why}")
        return
    commands: list[Command] = [("mon set election_strategy", {"strategy": "connectivity"})]
    commands += [
        ("mon set_location", {"name": name, "args": [f"{kind}={zone}"]})
        for name, zone in zones.items()
    ]
    if RULE not in snapshot.osd_map.rule_by_name:
        commands.append(_rule(snapshot.osd_map, kind))
    given = {"tiebreaker_mon": arbiters[0], "new_crush_rule": RULE, "dividing_bucket": kind}
    commands.append(("mon enable_stretch_mode", given))
    plan = Plan(
        kind="osd_map", headline=f"Enabling stretch mode in {snapshot.name}", commands=commands
    )
    yield by_monitors(plan, key=KEY, about="mon")


def _why_no_sites(snapshot: ClusterSnapshot, osd_map: OsdMap, kind: str) -> str:
    """What stretch mode waits for. Its rule would leave out the OSDs of a host in no site."""
    for host in locations.misplaced(snapshot):
        remedy = (
            ""
            if host in locations.to_move(snapshot)
            else ": apply the cluster spec again to move it"
        )
        return f"{host.name} is in {locations.describe(snapshot, host)} in the CRUSH map{remedy}"
    sites = sum(node.type == kind for node in osd_map.tree.nodes)
    if sites < 2:
        return f"two CRUSH buckets of type {kind} have OSDs"
    # The manager is creating its pool, and a pool of the same epoch would not be stretched
    return "" if osd_map.pools else "there is a pool: the manager's, or one of yours"


def _rule(osd_map: OsdMap, kind: str) -> Command:
    """Two replicas on different hosts in each site."""
    steps = [
        StepInput("take", item_name="default"),
        StepInput("choose_firstn", num=0, type=kind),
        StepInput("chooseleaf_firstn", num=2, type="host"),
        StepInput("emit"),
    ]
    return "calamari crush edit", {
        "rule": {"id": None, "name": RULE, "type": 1, "steps": parse(steps, osd_map.crush)}
    }
