"""Drives a request whose step cephadm carries out. No command is sent twice.

    new: cephadm looks at the hosts again ──► the step is checked again ──► submitted ──► verifying

If the outcome of the command is lost, the request stays `unknown` until its effect is seen.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any
from uuid import UUID, uuid5

import gevent
import msgspec

from calamari_api.risks import PGS_INACTIVE

from ..availability import live_state
from ..errors import CalamariError, Conflict, NoReply, NotFound
from ..orchestrator.engine import RESOURCES
from ..orchestrator.refusal import Objection, Refusal
from ..remote.jobs import JobFailed, NoAnswer
from ..requests.caller import Caller
from ..requests.kind import Done, Failed, Kind, Verdict, Waiting
from ..requests.plan import Plan
from ..requests.separate_runner import SeparateRunner
from ..requests.user_request import State as Phase
from ..requests.user_request import UserRequest
from . import inventory, plans, state, steps, upgrades
from .cluster import ADMITTED, ForeignCluster
from .state import named
from .steps import KIND, DaemonAction, Observation, Step
from .stored_steps import step_of
from .upgrade_steps import UPGRADED, UpgradeStage

POLL, SLOWEST_POLL = 1.5, 30.0
"""Seconds between two looks at the cluster; they grow with the time that has been waited."""
REFRESH_EVERY = 8.0
HANDED_OVER = "handed_over"
"""In the progress of a request."""


@dataclass
class CephadmKind(Kind):
    cluster_of: Callable[[str], ForeignCluster]
    name = KIND


class NotNow(Conflict):
    """The admission check has refused the step."""

    code = "not_ok_to_stop"


class CephadmRunner(SeparateRunner):
    resources = RESOURCES

    def __init__(self, request: UserRequest, kind: CephadmKind, *more: Any) -> None:
        super().__init__(request, kind, *more)
        self._foreign = kind.cluster_of(self._cluster.fsid)
        self._step = step_of(request.plan)
        self._since = time.monotonic()
        """When the present wait began."""
        self._refreshed = self._since
        self._cost = 0.0
        """Seconds that the last look took."""
        self._old_scans: dict[str, datetime | None] = {}

    def _move(self, state: Phase, **changes: Any) -> None:
        self._since = time.monotonic()
        super()._move(state, **changes)

    def _pause(self) -> None:
        waited = time.monotonic() - self._since
        gevent.sleep(max(2 * self._cost, min(SLOWEST_POLL, POLL + waited / 30)))

    @property
    def _is_out_of_patience(self) -> bool:
        return time.monotonic() - self._since > steps.PATIENCE

    # Before the command

    def _submit(self) -> None:
        self._acquire_slot()
        try:
            is_ready = self._prepare()
        except CalamariError as error:
            self._release_slot()
            self._refuse(error)
        else:
            if is_ready:
                super()._submit()

    def _refuse(self, error: CalamariError) -> None:
        """The step's own commands have not been sent."""
        # A new manager needs some seconds to load cephadm, and to hear of all PGs
        passes = error.status == 503 or HANDED_OVER in self.request.record.progress
        waits = self._step.rolls and not isinstance(error, NotFound)
        if waits or (passes and not self._is_out_of_patience):
            self._set_status(self.request, error.detail)
            self._pause()
        else:
            self._fail(error.code, f"{self._done_so_far()}: {error.detail}")

    def _done_so_far(self) -> str:
        if active := self.request.record.progress.get(HANDED_OVER):
            return f"mgr.{active} was told to hand over to a standby, but nothing else was done"
        return "Nothing was done"

    def _prepare(self) -> bool:
        """Raises unless the step may be sent now, by what has just been read."""
        step = self._step
        if step.rolls and (pause := self._foreign.engine.work.pauses.of(self._cluster.fsid)):
            raise NotNow(str(pause))
        self._await_daemons()
        if hosts := step.to_scan():
            self._await_new(hosts, "disks", lambda again: self._scans(hosts, again))
        with self._foreign.changing(self.request) as check:
            disks = self._foreign.require(check, step)
            if isinstance(step, UpgradeStage) and step.is_paused(self.request):
                raise NotNow("The upgrade is paused")
            found = self._foreign.objections(check, step, disks)
            if remaining := tuple(each for each in found if not _is_accepted(step, each)):
                refusal = Refusal(remaining)
                is_stuck = refusal.needs_person or (step.rolls and refusal.unavoidable)
                status = str(refusal)
                if step.rolls and any(each.is_lasting for each in remaining):
                    codes = ", ".join(sorted({it.code for it in remaining if it.is_lasting}))
                    status += f". To proceed anyway, cancel this, and begin again accepting {codes}"
                self.request.stuck_status = status if is_stuck else None
                raise NotNow(status)
            before = step.baseline(Observation(self._cluster, check.state, self.request))
            self._note({ADMITTED: True, "before": before})
        return not self._hand_over()

    def _await_daemons(self) -> None:
        view = self._cluster.view
        if not (self._step.interrupts or self._step.to_watch()):
            return
        found = state.read(view)
        self._step.require(self._cluster, found)
        hosts = {it for it in self._step.to_list(found) if not found.host(it).why_unavailable}

        def lists(again: bool) -> dict[str, object]:
            now = state.read(view, hosts if again else ())
            return {host: now.listed_at(host) for host in hosts}

        if hosts:
            self._await_new(hosts, "daemons", lists)

    def _scans(self, hosts: list[str], again: bool) -> dict[str, object]:
        found = inventory.read(self._cluster.view, hosts, again)
        return {host: found.scanned_at(host) for host in hosts}

    def _await_new(
        self, hosts: Collection[str], what: str, read: Callable[[bool], Mapping[str, object]]
    ) -> None:
        """Ask cephadm to look at these hosts, and wait until the time of its list has changed for
        each. That needs no common clock. Raises NoReply."""
        deadline, before, left = time.monotonic() + steps.PATIENCE, read(True), sorted(hosts)
        while left:
            if time.monotonic() > deadline:
                raise NoReply(f"cephadm has not listed the {what} of {named(left)} again")
            status = f"Waiting for cephadm to list the {what} of {named(left)} again"
            self._set_status(self.request, status)
            gevent.sleep(POLL)
            now = read(False)
            left = [host for host in left if now[host] in (None, before[host])]

    def _hand_over(self) -> bool:
        """cephadm runs in the active manager, and refuses to stop it. Returns whether another one
        has been told to take over."""
        names, view = self._step.interrupts, self._cluster.view
        if HANDED_OVER in self.request.record.progress or not any(
            name.startswith("mgr.") for name in names
        ):
            return False
        active, *standbys = live_state.read(view, ()).mgrs or [""]
        if f"mgr.{active}" not in names or all(f"mgr.{it}" in names for it in standbys):
            return False
        self._note({HANDED_OVER: active})
        self._set_status(self.request, f"Waiting for another manager to take over from {active}")
        view.asker.ask([("mgr fail", {"who": active})], resume=False)
        self._since = time.monotonic()
        self._pause()
        return True

    def _note(self, facts: Mapping[str, Any]) -> None:
        record = self.request.record
        record.progress = {**record.progress, **facts}
        self._commit(self.request, {"progress": record.progress})

    # After the command

    def _resolve_interrupted(self, why: str) -> None:
        self._set_unknown(
            f"{why}. The command is not sent again; the request ends if its effect is seen"
        )
        self._pause()

    def _effect_is_visible(self) -> bool:
        return isinstance(self._look(lambda _: None), Done)

    def _verify(self) -> None:
        verdict = self._look(self._finish)
        if isinstance(verdict, Done):
            self._complete(verdict)
        elif isinstance(verdict, Failed):
            self._fail("not_effective", verdict.message)
        else:
            self.request.reached(verdict.share)
            self.request.stuck_status = verdict.status if verdict.needs_person else None
            self._set_status(self.request, verdict.status)
            self._pause()

    def _look(self, when_done: Callable[[state.State], None]) -> Verdict:
        began = time.monotonic()
        refresh = self._step.to_watch() if began - self._refreshed > REFRESH_EVERY else []
        self._refreshed = began if refresh else self._refreshed
        try:
            found = state.read(self._cluster.view, refresh)
            self._cost = time.monotonic() - began
            found.require(*found.unread)
            claims = self._foreign.engine.work.claims(self._cluster.fsid)
            observed = Observation(self._cluster, found, self.request, self._old_scans, claims)
            if facts := self._step.once_stored(observed):
                self._note(facts)
            verdict = self._step.verdict(observed)
            if isinstance(verdict, Done):
                when_done(found)
        except (CalamariError, NoAnswer, JobFailed) as error:
            return Waiting(f"Waiting for cephadm to answer: {error}")
        return verdict

    def _finish(self, found: state.State) -> None:
        if facts := self._step.afterwards(self._cluster):
            self._note(facts)
        self._foreign.remember(found)
        self._submit_next(found)

    def _submit_next(self, found: state.State) -> None:
        """The id of the next request follows from this one's, so a restart cannot double it."""
        step, record, requests = self._step, self.request.record, self._foreign.engine.requests
        if not step.rolls:
            return
        identifier = str(uuid5(UUID(record.id), "next"))
        try:
            requests.get(identifier)
        except NotFound:
            # With the lock, a pause or a stop of the upgrade finds the new request too
            with self._foreign.engine.work.checking(self._cluster.fsid):
                if plan := self._next_plan(found):
                    caller = Caller(record.user, record.remote)
                    requests.submit(record.fsid, plan, caller, identifier)

    def _next_plan(self, found: state.State) -> Plan | None:
        step = self._step
        if isinstance(step, DaemonAction):
            return plans.next_of_roll(found, step.service, step.verb, step.override, step.daemon)
        if not isinstance(step, UpgradeStage):
            return None
        ended = msgspec.structs.replace(step, begins_paused=step.is_paused(self.request))
        with self._foreign.changing(self.request) as check:
            return upgrades.next_stage(check, ended, self.request.record.progress[UPGRADED])


def _is_accepted(step: Step, objection: Objection) -> bool:
    """Return whether the caller has accepted the objection. For a rolling step it has accepted the
    outage of pools that no waiting avoids, and not that one OSD stops before the last has recovered."""
    if not (step.rolls and objection.code == PGS_INACTIVE):
        return objection.is_lifted_by(step.override)
    pools = [name for name in objection.about if name.startswith("pool ")]
    return objection.needs_person and replace(objection, about=pools).is_lifted_by(step.override)
