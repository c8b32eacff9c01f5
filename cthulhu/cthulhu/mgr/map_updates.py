"""Converts the mgr module's map updates to the form that agents send."""

from __future__ import annotations

import json
import time

import msgspec

from calamari_agent.protocol import maps

from ..cluster.monitor import ClusterMonitor
from ..cluster.sync_objects import SyncType


class Heartbeat(msgspec.Struct):
    """Sent at each change and every two seconds. The strings are the monitors' JSON."""

    mgr: str
    current: bool
    """The manager is connected to a monitor; otherwise its data is stale."""
    age: float = 0.0
    osd_epoch: int | None = None
    osd_map: tuple[str, str] | None = None
    fs_map: tuple[str, str] | None = None
    mon_map: tuple[str] | None = None
    health: tuple[str] | None = None


def take(cluster: ClusterMonitor, heartbeat: Heartbeat) -> None:
    if not heartbeat.current:
        return
    parsed: list[maps.SyncObject | None] = []
    if heartbeat.osd_map and (held := cluster.sync_objects.peek(SyncType.OSD_MAP)):
        parsed.append(maps.osd_map_after(held.raw, *(text.encode() for text in heartbeat.osd_map)))
    if heartbeat.fs_map:
        parsed.append(maps.mds_map_of(*(text.encode() for text in heartbeat.fs_map)))
    if heartbeat.mon_map:
        parsed.append(maps.mon_map_of(heartbeat.mon_map[0].encode()))
    if heartbeat.health:
        parsed.append(maps.health_of(json.loads(heartbeat.health[0])))
    objects = {each.type: each.packed() for each in parsed if each}
    cluster.on_manager(
        f"mgr.{heartbeat.mgr}", objects, heartbeat.osd_epoch, time.time() - heartbeat.age
    )
