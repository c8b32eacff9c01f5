"""Maps out of what the managers' module tells, in the form that the agents give them."""

from __future__ import annotations

import json
import time

import msgspec

from calamari_agent import maps

from ..cluster.monitor import ClusterMonitor
from ..cluster.sync_objects import SyncType


class Pulse(msgspec.Struct):
    """The module's word, at each change and every two seconds. Texts are the monitors' JSON."""

    mgr: str
    current: bool
    """It has a monitor: otherwise all that it knows is old."""
    age: float = 0.0
    osd_epoch: int | None = None
    osd_map: tuple[str, str] | None = None
    fs_map: tuple[str, str] | None = None
    mon_map: tuple[str] | None = None
    health: tuple[str] | None = None


def take(cluster: ClusterMonitor, pulse: Pulse) -> None:
    if not pulse.current:
        return
    made: list[maps.SyncObject | None] = []
    if pulse.osd_map and (held := cluster.sync_objects.peek(SyncType.OSD_MAP)):
        made.append(maps.osd_map_after(held.raw, *(text.encode() for text in pulse.osd_map)))
    if pulse.fs_map:
        made.append(maps.mds_map_of(*(text.encode() for text in pulse.fs_map)))
    if pulse.mon_map:
        made.append(maps.mon_map_of(pulse.mon_map[0].encode()))
    if pulse.health:
        made.append(maps.health_of(json.loads(pulse.health[0])))
    objects = {each.type: each.packed() for each in made if each}
    cluster.on_manager(f"mgr.{pulse.mgr}", objects, pulse.osd_epoch, time.time() - pulse.age)
