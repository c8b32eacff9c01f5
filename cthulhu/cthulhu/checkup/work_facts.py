"""WorkFacts: tells the checks what is only so because work is under way."""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence

from calamari_api.resources.work import Kind, State

from ..base.host_names import is_same_host
from ..cluster.sync_objects import SyncType
from ..cluster.view import ClusterView
from ..work.claims import Work
from ..work.planned import RETURN_GRACE_SECONDS
from .facts import WorkUnderWay


class WorkFacts:
    """One for each cluster."""

    def __init__(self) -> None:
        self._declared_at: dict[str, float] = {}
        """When work last declared each daemon, in monotonic seconds."""

    def read(self, view: ClusterView, present: Sequence[Work]) -> WorkUnderWay:
        moment = time.monotonic()
        for work in present:
            self._declared_at.update(dict.fromkeys(_declared_daemons(view, work), moment))
        self._declared_at = {
            daemon: declared_at
            for daemon, declared_at in self._declared_at.items()
            if moment - declared_at < RETURN_GRACE_SECONDS
        }
        absent = self._declared_at.keys() - _running_daemons(view)
        managers = [name for name in absent if name.startswith("mgr.")]
        if view.manager_contact.lost:
            managers = managers[1:]  # one of them will be the active one
        upgrades = [work for work in present if work.kind is Kind.UPGRADE]
        return WorkUnderWay(
            flags=frozenset(flag for work in present for flag in work.acts_on.flags),
            absent_managers=len(managers),
            absent_mds=len([name for name in absent if name.startswith("mds.")]),
            is_upgrading=any(work.state in (State.RUNNING, State.WAITING) for work in upgrades),
        )


def _declared_daemons(view: ClusterView, work: Work) -> Iterator[str]:
    yield from work.acts_on.daemons
    for host in work.acts_on.hosts:
        for server in view.servers.servers(view.fsid):
            if is_same_host(server.own_name, host):
                yield from (
                    f"{key.type}.{key.id}" for key in server.services if key.fsid == view.fsid
                )


def _running_daemons(view: ClusterView) -> set[str]:
    """Return the managers and MDS daemons that are known to run."""
    running = {
        f"mgr.{key.id}"
        for server in view.servers.servers(view.fsid)
        for key, service in server.services.items()
        if (key.fsid, key.type) == (view.fsid, "mgr") and service.running and not server.late
    }
    if held := view.sync_objects.peek(SyncType.MDS_MAP):
        running.update(f"mds.{name}" for name in held.data.daemons)
    return running
