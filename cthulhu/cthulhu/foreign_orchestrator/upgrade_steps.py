"""The stages of an upgrade to a version whose `ceph osd ok-to-stop` is faulty.

    first: managers, monitors, crash ──► osds: one host at a time ──► last: all other daemons

cephadm's own upgrade restarts as many OSDs together as that command allows. So it gets the daemons
before and after the OSDs, and the OSDs of each host pass our admission check. Each stage is a
request that submits the next before it ends, so the journal has all that a restart needs.
"""

from __future__ import annotations

from collections.abc import Sequence
from enum import StrEnum
from typing import Any

import msgspec

from ..cluster.monitor import ClusterMonitor
from ..errors import Conflict
from ..orchestrator.versions import numbers
from ..requests.kind import Done, Failed, Verdict, Waiting
from ..requests.user_request import UserRequest
from . import state as lists
from .check import CEPH_TYPES
from .state import PAUSED, Daemon, State, named
from .steps import Observation, Step, why_no_actions

FIRST_TYPES = ("mgr", "mon", "crash")
IS_PAUSED = "upgrade_paused"
"""In the progress of a request, once somebody has paused or resumed the upgrade."""
UPGRADED = "upgraded"
"""In the progress of a request: the number of daemons whose image its stage has changed."""


class Stage(StrEnum):
    FIRST = "first"
    OSDS = "osds"
    LAST = "last"


class Selection(msgspec.Struct):
    """The arguments of an upgrade. An empty list stands for all."""

    version: str
    image: str = ""
    types: list[str] = []
    hosts: list[str] = []
    services: list[str] = []
    limit: int | None = None

    def daemons(self, state: State) -> list[Daemon]:
        return [
            daemon
            for daemon in state.daemon_by_name.values()
            if (not self.types or daemon.type in self.types)
            and (not self.hosts or daemon.host in self.hosts)
            and (not self.services or daemon.service in self.services)
        ]

    def has_version(self, daemon: Daemon) -> bool:
        return numbers(daemon.version or "") == numbers(self.version)

    def lacks_version(self, daemon: Daemon) -> bool:
        """Return whether the daemon is known to run another version of Ceph."""
        is_known = daemon.type in CEPH_TYPES and bool(numbers(daemon.version or ""))
        return is_known and not self.has_version(daemon)


class UpgradeStage(Step, tag="upgrade_stage", kw_only=True):
    """In the stage `osds`, `host` has the OSDs of `interrupts`."""

    stage: Stage
    wanted: Selection
    """The whole upgrade, with what is left of its limit."""
    part: Selection | None = None
    """What cephadm's own upgrade gets. Without it, the OSDs are redeployed with the new image."""
    restarted: list[str] = []
    """The daemons other than OSDs that cephadm restarts, one at a time."""
    begins_paused: bool = False

    @property
    def rolls(self) -> bool:
        return True

    def is_paused(self, request: UserRequest) -> bool:
        return bool(request.record.progress.get(IS_PAUSED, self.begins_paused))

    def stopping(self) -> Sequence[Sequence[str]]:
        return [self.interrupts, *([name] for name in self.restarted)]

    def to_watch(self) -> list[str]:
        return [] if self.part else [self.host]

    def require(self, monitor: ClusterMonitor, state: State) -> None:
        if state.paused:
            raise Conflict(PAUSED)
        if state.upgrade:
            raise Conflict(f"An upgrade to {state.upgrade.target_image} is in progress")
        # cephadm's own upgrade begins only while it can reach all hosts
        if reasons := [host.why_unavailable for host in state.hosts if host.why_unavailable]:
            raise Conflict(named(reasons))
        if self.stage is not Stage.OSDS:
            return
        if behind := before_osds(state, self.wanted):
            raise Conflict(f"{named(behind)} must be upgraded before the OSDs")
        for name in () if self.part else self.interrupts:
            if why := why_no_actions(state, state.daemon(name)):
                raise Conflict(why)

    def baseline(self, observed: Observation) -> dict[str, Any]:
        daemons = self._daemons(observed.state)
        return {
            "images": {daemon.name: daemon.container_image_name for daemon in daemons},
            "joined": {it.name: observed.joined_at(it) for it in daemons if it.type == "osd"},
        }

    def once_stored(self, observed: Observation) -> dict[str, Any]:
        count = self._count_upgraded(observed, observed.state)
        return {UPGRADED: count} if count != observed.request.record.progress.get(UPGRADED) else {}

    def verdict(self, observed: Observation) -> Verdict:
        return self._of_upgrade(observed, self.part) if self.part else self._of_osds(observed)

    def _daemons(self, state: State) -> list[Daemon]:
        if self.stage is Stage.OSDS or self.part is None:
            return [it for it in map(state.daemon_by_name.get, self.interrupts) if it]
        return self.part.daemons(state)

    def _count_upgraded(self, observed: Observation, state: State) -> int:
        images = observed.before["images"]
        daemons = self._daemons(state)
        return sum(images.get(it.name) not in (None, it.container_image_name) for it in daemons)

    def _of_upgrade(self, observed: Observation, part: Selection) -> Verdict:
        if upgrade := observed.state.upgrade:
            message = upgrade.message or "cephadm is upgrading"
            return Waiting(message, needs_person=message.startswith("Error"))
        # The daemons were listed before the upgrade's state was read, and so may be older
        state = lists.read(observed.monitor.view)
        state.require("daemons", "upgrade")
        count = self._count_upgraded(observed, state)
        if state.upgrade or not (count or observed.request.results):
            return Waiting("Waiting for cephadm")
        if count != observed.request.record.progress.get(UPGRADED):
            return Waiting("Waiting for cephadm to list the upgraded daemons")
        if self.stage is Stage.OSDS:
            left = [it.name for it in self._daemons(state) if not has_new_image(state, it)]
        else:
            left = [it.name for it in self._daemons(state) if part.lacks_version(it)]
        if left and (part.limit is None or count < part.limit):
            return Failed(
                f"cephadm's upgrade has been stopped, or its image is not Ceph {part.version}:"
                f" {named(left)} did not get that version"
            )
        return Done()

    def _of_osds(self, observed: Observation) -> Verdict:
        state, joined = observed.state, observed.before["joined"]

        def is_back(osd: Daemon) -> bool:
            was_down = joined.get(osd.name) is None
            has_joined = was_down or (observed.joined_at(osd) or 0) > joined[osd.name]
            return has_joined and has_new_image(state, osd)

        left = [osd for osd in self._daemons(state) if not is_back(osd)]
        if not left:
            return Done()
        errors = [f"{osd.name}: {osd.error}" for osd in left if osd.error]
        errors += [f"{osd.name} has failed" for osd in left if state.state_of(osd) == "error"]
        what = f"{named([osd.name for osd in left])} to run Ceph {self.wanted.version}"
        status = observed.waiting(
            what + (f" ({named(errors)})" if errors else ""), self.host
        ).status
        share = len(self.interrupts) - len(left), len(self.interrupts)
        return Waiting(status, share=share, needs_person=bool(errors) and observed.is_overdue)


def upgraded_manager(state: State) -> Daemon | None:
    """Return a running manager, whose image is the new one once the first stage has ended.

    cephadm has replaced the image's tag with its digest, so all OSDs get the same build."""
    managers = (daemon for daemon in state.daemon_by_name.values() if daemon.type == "mgr")
    running = (daemon for daemon in managers if state.state_of(daemon) == "running")
    return next((daemon for daemon in running if daemon.container_image_name), None)


def has_new_image(state: State, daemon: Daemon) -> bool:
    manager = upgraded_manager(state)
    return manager is not None and has_same_image(daemon, manager)


def has_same_image(daemon: Daemon, other: Daemon) -> bool:
    # cephadm lists no digest for a daemon that does not run
    if daemon.container_image_digests and other.container_image_digests:
        return not set(daemon.container_image_digests).isdisjoint(other.container_image_digests)
    return daemon.container_image_name in (
        other.container_image_name,
        *other.container_image_digests,
    )


def before_osds(state: State, wanted: Selection) -> list[str]:
    """Return the daemons that Ceph needs upgraded before any OSD, and that are not."""
    manager = upgraded_manager(state)
    first = [daemon for daemon in state.daemon_by_name.values() if daemon.type in FIRST_TYPES]
    if manager is None or not wanted.has_version(manager):
        return [it.name for it in first if not wanted.has_version(it)] or ["the managers"]
    return [daemon.name for daemon in first if not has_same_image(daemon, manager)]
