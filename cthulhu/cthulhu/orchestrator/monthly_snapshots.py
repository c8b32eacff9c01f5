"""The risk that an upgrade makes CephFS schedules read their monthly retention as minutes."""

from __future__ import annotations

from collections.abc import Callable

import msgspec

from calamari_agent.protocol.cephfs import letter_of_months, retention_in
from calamari_api.risks import CANNOT_CHECK, DATA_LOST, Risk

from ..cluster import agent_commands
from ..cluster.command_output import typed
from ..cluster.sync_objects import SyncType
from ..cluster.view import ClusterView
from ..errors import CalamariError, listed
from .snapshot import ClusterSnapshot


class _Schedule(msgspec.Struct):
    path: str
    spec: str = ""
    retention: dict[str, int] = {}


class _Schedules(msgspec.Struct):
    schedules: list[_Schedule]


def risks_of(
    view_of: Callable[[], ClusterView], snapshot: ClusterSnapshot, version: str
) -> list[Risk]:
    """Return the risks of an upgrade. Only one that is concerned gets the view, and queries it."""
    new = letter_of_months(version)
    managers = [daemon.version for _, daemon in snapshot.daemons("mgr") if daemon.version]
    if all(letter_of_months(each) == new for each in managers):
        return []
    try:
        # The snapshot of a cluster under cephadm has no MDS map
        mds_map = snapshot.mds_map or view_of().object(SyncType.MDS_MAP).data
        names = [system.mdsmap.fs_name for system in mds_map.filesystems]
        paths = sorted({path for name in names for path in _endangered(view_of(), name, new)})
    except CalamariError as error:
        detail = (
            f"Ceph {version} may read the monthly retention of snapshot schedules as minutes, and "
            f"the schedules cannot be read: {error.detail}"
        )
        return [Risk.of(CANNOT_CHECK, detail, ["snapshot schedules"])]
    detail = (
        f"Ceph {version} would read the monthly retention of {listed(paths, 5)} as minutes, and "
        f"delete the monthly snapshots. First run `ceph fs snap-schedule retention add PATH {new} "
        "MONTHS --fs NAME` for each"
    )
    return [Risk.of(DATA_LOST, detail, [f"snapshots of {it}" for it in paths])] if paths else []


def _endangered(view: ClusterView, filesystem: str, new: str) -> list[str]:
    reply = agent_commands.ask(view, "calamari cephfs schedule ls", filesystem=filesystem)
    return [
        f"{filesystem}{each.path}".rstrip("/")
        for each in typed(reply, _Schedules).schedules
        for kept in [each.retention or retention_in(each.spec)]
        if kept.get(new.swapcase(), 0) > kept.get(new, 0)
    ]
