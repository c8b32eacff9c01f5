"""Two zones with data and an arbiter: Ceph's stretch mode, once all monitors and OSDs are there."""

from __future__ import annotations

from collections.abc import Iterator

from ...cluster.crush_steps import parse
from ...cluster.osd_map import OsdMap
from ...requests.plan import Command, Plan
from ..world import World
from . import locations, osds
from .step import Finding, Wait, by_monitors

KEY = RULE = "stretch"


def is_due(world: World) -> bool:
    is_on = world.osd_map and world.osd_map.stretch_mode.get("stretch_mode_enabled")
    return bool(world.cluster.policy.get("arbiter")) and not is_on


def steps(world: World) -> Iterator[Finding]:
    wish, kind = world.wish("mon"), world.cluster.policy.get("spread") or ""
    if not is_due(world) or not world.current or not world.osd_map or not wish or world.doing:
        return
    zones = {
        mon.name: world.hosts[mon.host].wanted.location.get(kind)
        for mon in world.mons
        if mon.host and mon.in_quorum
    }
    arbiters = [name for name, zone in zones.items() if zone == world.cluster.policy["arbiter"]]
    if len(zones) != wish.spec.placement.count or not arbiters or any(osds.steps(world)):
        yield Wait("mon", "Stretch mode begins when all monitors and OSDs are there")
        return
    if why := _why_no_sites(world, world.osd_map, kind):
        yield Wait("mon", f"Stretch mode begins when {why}")
        return
    # The manager creates its pool just now, and one of the same epoch would not be stretched
    if not world.osd_map.pools:
        yield Wait(
            "mon", "Stretch mode begins when there is a pool: the manager's, or one of yours"
        )
        return
    commands: list[Command] = [("mon set election_strategy", {"strategy": "connectivity"})]
    commands += [
        ("mon set_location", {"name": name, "args": [f"{kind}={zone}"]})
        for name, zone in zones.items()
    ]
    if RULE not in world.osd_map.rule_by_name:
        commands.append(_rule(world.osd_map, kind))
    commands.append(
        (
            "mon enable_stretch_mode",
            {"tiebreaker_mon": arbiters[0], "new_crush_rule": RULE, "dividing_bucket": kind},
        )
    )
    plan = Plan(
        kind="osd_map", headline=f"Stretching {world.name} over two sites", commands=commands
    )
    yield by_monitors(plan, key=KEY, about="mon")


def _why_no_sites(world: World, osd_map: OsdMap, kind: str) -> str:
    """Its rule would leave out the OSDs of a host that is in no site."""
    for host in locations.misplaced(world):
        cure = "" if host in locations.to_move(world) else ": apply the document again to move it"
        return f"{host.name} is in {locations.words(world, host)} in the CRUSH map{cure}"
    sites = sum(node.type == kind for node in osd_map.tree.nodes)
    return "" if sites >= 2 else f"two CRUSH buckets of type {kind} have OSDs"


def _rule(osd_map: OsdMap, kind: str) -> Command:
    """Two copies on different hosts in each site."""
    steps: list[dict[str, object]] = [
        {"op": "take", "item_name": "default"},
        {"op": "choose_firstn", "num": 0, "type": kind},
        {"op": "chooseleaf_firstn", "num": 2, "type": "host"},
        {"op": "emit"},
    ]
    return "calamari crush edit", {
        "rule": {"id": None, "name": RULE, "type": 1, "steps": parse(steps, osd_map.crush)}
    }
