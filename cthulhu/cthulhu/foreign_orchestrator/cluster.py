"""One cluster of cephadm or Rook: its cached lists, and the way in for each change."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import TypeVar

import gevent

from calamari_agent.protocol.orchestrator import CEPHADM
from calamari_api.risks import Risk

from ..cluster.deployment_tool import advice
from ..cluster.monitor import ClusterMonitor
from ..cluster.query_cache import Cached
from ..cluster.sync_objects import SyncType
from ..cluster.view import ClusterView
from ..errors import ClusterUnavailable, Conflict, NoReply
from ..orchestrator.actions.lookup import NotManaged
from ..orchestrator.engine import RESOURCES, Engine
from ..orchestrator.refusal import Objection
from ..persistence import requests as journal
from ..persistence.store import Store
from ..requests.caller import Caller
from ..requests.plan import Plan
from ..requests.user_request import State as Phase
from ..requests.user_request import UserRequest
from ..risk_check import require_accepted
from . import effects, inventory, state
from .check import Check
from .inventory import Inventory
from .logged_actions import logged_actions
from .state import State
from .steps import KIND, Step
from .stored_steps import step_of
from .upgrade_steps import UpgradeStage

T = TypeVar("T")

MAX_AGE, REFRESH_EVERY = 30.0, 20.0
READ_WAIT = 3.0
"""Seconds after which a reader gets the last list: cephadm answers nothing while it adds an OSD."""
REPLY_WAIT = 5.0
"""Seconds for which a call that replies with a row waits for its request."""
MAY_FOLLOW = 600.0
"""Seconds for which the daemons of a request count as absent after Calamari has stopped watching
it. Nothing takes back an action that cephadm has scheduled."""
ADMITTED = "admitted"
"""In the progress of a request."""
_ANY_AGE = 10 * 365 * 86400.0


class _Shared:
    def __init__(self) -> None:
        self.doubted: set[tuple[int, bool, int]] = set()
        """OSDs whose state in the map has made us ask cephadm to look again."""


@dataclass(frozen=True)
class ForeignCluster:
    monitor: ClusterMonitor
    backend: str
    engine: Engine
    store: Store

    @property
    def fsid(self) -> str:
        return self.monitor.fsid

    # Lists

    def recent(self) -> Cached[State]:
        """Raises as `ClusterView.ask`, unless there is an earlier state."""
        return self._cached("orch", self._read_state, MAX_AGE, REFRESH_EVERY)

    def read_now(self) -> State:
        """Read the lists, and keep them for other readers. Raises as `ClusterView.ask`."""
        found = self._read_state()
        self.remember(found)
        return found

    def ask_to_look_at(self, hosts: Iterable[str]) -> None:
        """Make cephadm list the daemons of these hosts again. Raises as `ClusterView.ask`."""
        state.read(self.monitor.view, hosts)

    def recent_disks(self) -> Cached[Inventory]:
        return self._cached("orch disks", lambda: inventory.read(self.monitor.view), REFRESH_EVERY)

    def remember(self, found: State) -> None:
        """So that the lists agree with a request that ends, even if cephadm is slow to answer next."""
        self.monitor.view.cache("orch").get(None, lambda: found, max_age=0)

    def _cached(
        self, name: str, fetch: Callable[[], T], max_age: float, every: float | None = None
    ) -> Cached[T]:
        cache = self.monitor.view.cache(name)
        if self.monitor.stale or self.monitor.view.manager_contact.lost:
            if cache.peek(None) is None:
                raise ClusterUnavailable(
                    f"{self.backend} cannot be asked: no manager is in contact"
                )
            return cache.last_known([None])[None]
        late = NoReply(f"{self.backend} is busy")
        try:
            with gevent.Timeout(None if cache.peek(None) is None else READ_WAIT, late):
                return cache.get(None, fetch, max_age, every)
        except NoReply as error:
            if error is not late:
                raise
            return cache.last_known([None])[None]

    def _read_state(self) -> State:
        view = self.monitor.view
        last = last_state(view)
        found = state.read(view, self._doubted(last) if last else ())
        if last is not None and found != last:
            view.announce(RESOURCES)
        return found

    def _doubted(self, last: State) -> set[str]:
        """The hosts with an OSD that has come up or gone down since cephadm looked."""
        held = self.monitor.view.sync_objects.peek(SyncType.OSD_MAP)
        osds = held.data.osds if held and self.backend == CEPHADM else ()
        differing = {
            (osd.id, bool(osd.up), osd.up_from): daemon.host
            for osd in osds
            if (daemon := last.daemon_by_name.get(f"osd.{osd.id}"))
            if (last.state_of(daemon) == "running") != bool(osd.up)
        }
        shared = self.monitor.view.state(_Shared)
        known, shared.doubted = shared.doubted, set(differing)
        return {host for key, host in differing.items() if key not in known}

    def steps(self) -> list[tuple[UserRequest, Step]]:
        """The requests that have not ended."""
        under_way = self.engine.requests.under_way(self.fsid)
        return [
            (it, step_of(it.plan)) for it in under_way if it.plan.kind == KIND and not it.finished
        ]

    def history(self) -> list[UserRequest]:
        """Return all requests that the journal still has, and the unfinished ones last."""
        unfinished = [request for request, _ in self.steps()]
        ended = self.store.run(journal.ended_within, _ANY_AGE, KIND)
        ended.sort(key=lambda record: record.requested_at)
        return [*(UserRequest(it) for it in ended if it.fsid == self.fsid), *unfinished]

    def stages(self) -> list[tuple[UserRequest, UpgradeStage]]:
        """Return the unfinished stages of an upgrade. There are two while one hands over."""
        return [(it, step) for it, step in self.steps() if isinstance(step, UpgradeStage)]

    # Changes

    @property
    def why_no_commands(self) -> str:
        if self.backend != CEPHADM:
            return self.refusal("").detail
        read_only = self.monitor.read_only
        return read_only.reason if read_only else ""

    def refusal(self, orch_command: str) -> NotManaged:
        """For a change that Calamari does not make here."""
        return NotManaged(advice(self.backend, f"cluster {self.monitor.name}", orch_command))

    @contextmanager
    def checking(self, own: UserRequest | None = None) -> Iterator[Check]:
        """The check, with the present state. No other step is admitted until the block ends, by
        which time what it has admitted must be stored. `own` does not count against itself."""
        with self.engine.work.checking(self.fsid):
            # First, because a request may end while the state is on its way
            absent = self._absent(own)
            found = state.read(self.monitor.view)
            found.require("hosts", "daemons")
            absent |= logged_actions(self.monitor).scheduled_stops(found)
            view, under_way = self.monitor.view, self.engine.requests.under_way(self.fsid)
            remapped = self.engine.snapshots.disruptions.remapped(
                self.fsid, under_way, view.osd_map, view.manager_contact.stats_delay
            )
            has_stages = any(it is not own and not step.is_paused(it) for it, step in self.stages())
            claims = self.engine.work.claims(self.fsid)
            yield Check(self.monitor, found, absent, claims, remapped, has_stages)

    @contextmanager
    def changing(self, own: UserRequest | None = None) -> Iterator[Check]:
        """As `checking`. Raises NotManaged for Rook, and MissingCap."""
        if self.backend != CEPHADM:
            raise self.refusal("")
        self.monitor.require_writable()
        with self.checking(own) as check:
            check.state.require(*check.state.unread)
            yield check

    def submit(self, check: Check, plan: Plan, caller: Caller, risks: Iterable[Risk] = ()) -> str:
        """Submit the plan within `changing`, and return the request. Raises Conflict, NotFound.

        `risks` are those that only the planner knows, such as those of the steps that follow."""
        # The same call may have been admitted while this one waited for the lock
        if known := self.engine.requests.known(caller):
            return known
        step = step_of(plan)
        # cephadm keeps one action for each daemon, and drops the other without a word
        for request, other in self.steps():
            is_same = request.plan.about == plan.about and type(other) is type(step)
            is_sent = request.record.state == Phase.VERIFYING
            if isinstance(other, UpgradeStage) and not request.record.progress.get(ADMITTED):
                continue  # it may wait for the very change, and is checked again
            if is_same and is_sent and other.is_replaced_by(step):
                continue
            # A new label and a new spec may together select what neither does alone
            overlaps = step.removes and other.removes and not is_sent
            if is_same or overlaps or _daemons_of(request.plan, other) & _daemons_of(plan, step):
                raise in_progress(request)
        disks = self.require(check, step)
        found = [] if step.rolls else self.objections(check, step, disks)
        of_monitors = effects.monitor_risks(check.state, step.monitor_change, step.changes_monitors)
        require_accepted(step.override, [*(each.risk for each in found), *of_monitors, *risks])
        return self.engine.requests.submit(self.fsid, plan, caller)

    def require(self, check: Check, step: Step) -> Inventory:
        """What no override lifts. Returns the disks that it has read. Raises Conflict, NotFound."""
        step.require(self.monitor, check.state)
        if not (hosts := step.to_scan()):
            return inventory.EMPTY
        disks = inventory.read(self.monitor.view, hosts)
        step.require_disks(disks)
        return disks

    def objections(
        self, check: Check, step: Step, disks: Inventory = inventory.EMPTY
    ) -> list[Objection]:
        """All risks of a step, whether or not they are accepted. Raises as `ClusterView.ask`."""
        own = step.objections(self.monitor, check.state, disks)
        return check.objections(step.stopping(), step.removes) + own

    def accepted(self, check: Check, step: Step) -> set[str]:
        """The codes of the risks that the step has now, and that its caller has accepted or that
        are waived. cephadm gets a flag only for these."""
        found = self.objections(check, step) if step.accepted else []
        codes = {objection.code for objection in found if step.override.accepts(objection.risk)}
        return codes | step.waived(check.state)

    def await_briefly(self, identifier: str) -> None:
        """Raises Conflict if the request fails at once: the reply has no place for its outcome."""
        deadline = time.monotonic() + REPLY_WAIT
        while not (row := self.engine.requests.get(identifier)).completed_at:
            if time.monotonic() > deadline:
                return
            gevent.sleep(0.05)
        if row.error:
            raise Conflict(row.error_message or row.status)

    def _absent(self, own: UserRequest | None) -> set[str]:
        absent = {
            name
            for request, step in self.steps()
            if request is not own and (not step.rolls or request.record.progress.get(ADMITTED))
            for name in step.interrupts
        }
        unsettled: set[str] = set()
        records = self.store.run(journal.ended_within, MAY_FOLLOW, KIND)
        for record in sorted(records, key=lambda it: it.completed_at or it.requested_at):
            if record.fsid != self.fsid or not record.submitted_at:
                continue
            names = set(step_of(UserRequest(record).plan).interrupts)
            if record.state == Phase.COMPLETE:
                unsettled -= names
            elif record.state == Phase.CANCELLED or record.error_code == "not_effective":
                unsettled |= names
        return absent | unsettled


def last_state(view: ClusterView) -> State | None:
    """Return the lists as they were last read, however old they are. It never blocks."""
    found: State | None = view.cache("orch").peek(None)
    return found


def in_progress(request: UserRequest) -> Conflict:
    return Conflict(
        f"The request '{request.plan.headline}' is in progress: wait for it or cancel it, then try"
        " again"
    )


def _daemons_of(plan: Plan, step: Step) -> set[str]:
    return {*step.interrupts, *(plan.about[1:] if plan.about[0] == "daemon" else ())}
