"""`ceph status`, as the monitors answer it now."""

from __future__ import annotations

from typing import Any

import msgspec

from cthulhu.cluster.command_output import typed
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.resource import ClusterResource


class StatusRow(msgspec.Struct):
    """The sections of `ceph status`, each as Ceph prints it."""

    fsid: str
    health: dict[str, Any]
    """Status and checks"""
    election_epoch: int = 0
    quorum: list[int] = []
    """Ranks of the monitors in quorum"""
    quorum_names: list[str] = []
    quorum_age: int = 0
    """Seconds since the last election"""
    monmap: dict[str, Any] = {}
    """Monitors, in brief"""
    osdmap: dict[str, Any] = {}
    """OSDs, in brief"""
    pgmap: dict[str, Any] = {}
    """Placement groups, space and current throughput"""
    fsmap: dict[str, Any] = {}
    """File systems, in brief"""
    mgrmap: dict[str, Any] = {}
    """Managers, in brief"""
    servicemap: dict[str, Any] = {}
    """Other daemons that report to the manager"""
    progress_events: dict[str, Any] = {}
    """The mgr's progress events"""


class StatusResource(ClusterResource):
    name = "status"
    maps = (SyncType.PG_SUMMARY,)
    """Or a cached reply would contradict the PG states that the stream has just announced."""
    max_age = 2.0
    singleton = True

    def rows(self, view: ClusterView) -> StatusRow:
        return typed(view.ask([("status", {})])[0], StatusRow)


RESOURCE = StatusResource()
