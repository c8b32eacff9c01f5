"""Brings one cluster to its desired state: each pass takes a snapshot and submits the next steps.

A pass is triggered by a change of the desired state, a host report, a map, the end of a request or
a timer. It never waits, and keeps no state that matters. A running step is not started twice, even
after a restart, since requests survive that. A failed step backs off exponentially until the
desired state changes.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from functools import cache

import gevent
from gevent.event import Event

from ..availability.effects import resized_pools
from ..availability.guard import why_not_now
from ..base.backoff import backoff
from ..base.yielding import Pause, Yielder, no_yield
from ..errors import MissingCap
from ..requests.caller import Caller
from ..requests.user_request import State, UserRequest
from ..work.claims import HOST, Claim
from .admission import Admission
from .disruptions import interrupted_by, is_rolling
from .host_runner import KIND
from .safety_checks import SafetyChecks
from .snapshot import ClusterSnapshot
from .snapshot_builder import SnapshotBuilder
from .steps import (
    access,
    bootstrap,
    conf,
    daemon_actions,
    daemons,
    deletion,
    failover,
    failure_domain,
    host_removal,
    locations,
    maintenance,
    mgr_module,
    mirroring,
    monitors,
    osds,
    removals,
    settings,
    stretch,
    upgrade,
    without_maps,
)
from .steps.step import Finding, Finished, Holding, Step, Wait
from .waits import ANNOTATION, Waits

log = logging.getLogger(__name__)

CONCERNS = (
    host_removal,
    access,
    settings,
    failure_domain,
    locations,
    maintenance,
    failover,
    monitors,
    removals,
    upgrade,
    mgr_module,
    daemon_actions,
    daemons,
    osds,
    conf,
    stretch,
    mirroring,
)
"""Of two steps for one host, that of the earlier module runs first."""
TIMER = 30.0
SETTLE = 0.05
"""Seconds to wait, so that one pass handles a burst of changes."""
FIRST_BACKOFF, MAX_BACKOFF = 20.0, 1800.0
STARTUP_GRACE = 15.0
"""Seconds after cthulhu's start within which every live host has reported."""
CALAMARI = Caller(user="calamari")
SUBJECT = "subject"
"""`Step.about`, in the note of its plan."""


@dataclass
class StepFailure:
    why: str
    times: int
    until: float
    """Monotonic seconds."""


class Reconciler:
    """One greenlet per cluster, so that a broken cluster delays no other."""

    def __init__(
        self,
        fsid: str,
        snapshots: SnapshotBuilder,
        started: float,
        before_pass: Callable[[str], None],
        after_pass: Callable[[str], None],
        notify: Callable[[str], None],
    ) -> None:
        """`started` is the start of cthulhu, in monotonic seconds."""
        self.fsid = fsid
        self.waiting = Waits(snapshots.desired.cluster(fsid).annotations.get(ANNOTATION))
        self.failures: dict[str, StepFailure] = {}
        self.done: set[str] = set()
        self.safety_checks = SafetyChecks(lambda: snapshots.monitors.get(fsid).view, self.wake)
        self.passing = snapshots.desired.work.lock(fsid)
        """Held during a pass. Holding it elsewhere keeps steps from starting."""
        self._snapshots = snapshots
        self._desired, self._requests = snapshots.desired, snapshots.requests
        self._before_pass, self._after_pass, self._notify = before_pass, after_pass, notify
        self._started = started
        self._out_since: dict[str, float] = {}
        self._woken = Event()
        self._greenlet = gevent.spawn(self._run)

    @property
    def waits(self) -> list[Wait]:
        """What the last pass was waiting for, apart from its turn on a host."""
        return [wait for wait in self.waiting.current if not wait.queued]

    def snapshot(self) -> ClusterSnapshot:
        now, safe = time.monotonic(), self.safety_checks.safe
        failures = {key: it.why for key, it in self.failures.items() if it.until > now}
        return self._snapshots.build(
            self.fsid, self._out_since, safe=safe, failures=failures, done=frozenset(self.done)
        )

    def wake(self) -> None:
        self._woken.set()

    def retry_now(self) -> None:
        """End all backoffs."""
        failed = {failure.why for failure in self.failures.values()}
        self.waiting.current = [wait for wait in self.waiting.current if wait.why not in failed]
        self.failures.clear()
        self.wake()

    def stop(self) -> None:
        self._greenlet.kill(block=False)

    def on_end(self, request: UserRequest) -> None:
        key = str(request.plan.note.get("step") or "")
        if interrupted_by(request.plan) or resized_pools(request.plan.commands):
            self.safety_checks.on_interruption()
        if request.state is State.COMPLETE and (subject := _subject(request)):
            self.waiting.on_success(subject)
        if key and request.state is State.COMPLETE:
            self.failures.pop(key, None)
            self.done.add(key)
        elif key:
            times = self.failures[key].times + 1 if key in self.failures else 1
            delay = backoff(times, FIRST_BACKOFF, MAX_BACKOFF, factor=4)
            why = request.record.error_message or request.record.status
            self.failures[key] = StepFailure(why, times, time.monotonic() + delay)
            gevent.spawn_later(delay, self.wake)
        self.wake()

    def _run(self) -> None:
        while True:
            self._woken.wait(TIMER)
            gevent.sleep(SETTLE)
            self._woken.clear()
            try:
                self._before_pass(self.fsid)
                with self.passing:
                    self._pass()
                self._after_pass(self.fsid)
            except MissingCap as error:  # only a read-only connection is in contact
                self._record([Wait("", error.detail)])
            except Exception as error:  # the next pass starts from scratch
                log.exception("A pass of %s failed", self.fsid)
                why = f"The orchestrator has failed with {type(error).__name__}: see cthulhu's log"
                self._record([Wait("", why)])
                gevent.sleep(TIMER / 10)

    def _record(self, waits: list[Wait]) -> None:
        running = {
            subject: f"{request.plan.headline}: {request.record.status}"
            for request in self._requests.under_way(self.fsid)
            if (subject := _subject(request))
        }
        if self.waiting.update(waits, running):
            self._notify(self.fsid)
        stored = self.waiting.stored()
        is_new = stored != self._desired.cluster(self.fsid).annotations.get(ANNOTATION)
        if is_new and self._desired.hosts.all(self.fsid):
            self._desired.annotate(self.fsid, ANNOTATION, stored)

    def _pass(self) -> None:
        snapshot = self.safety_checks.reading.into(self.snapshot())
        if snapshot.paused:
            self._record([Wait("", "The orchestrator is paused", intended=True)])
            return
        grace_left = self._started + STARTUP_GRACE - time.monotonic()
        if grace_left > 0 and not all(host.online for host in snapshot.hosts.values()):
            # Otherwise the first host that reports would get all daemons
            gevent.spawn_later(grace_left, self.wake)
            return
        steps, waits, finished = decide(snapshot, Yielder())
        if snapshot.current:
            self.safety_checks.ask(
                (removal.osd_id for removal in removals.to_check(snapshot)),
                (name for wait in waits for name in wait.asks),
            )
        self._record(waits)
        for done in finished:
            if isinstance(done, Holding):
                self._desired.holds.keep(self.fsid, done.holder, done.settings)
            else:
                self._desired.finish(self.fsid, done.item)
        for step in steps:
            if step.mon_number is not None:
                self._desired.keep_mon_number(self.fsid, step.mon_number)
            if step.annotate_first is not None:
                self._desired.annotate(self.fsid, *step.annotate_first)
            log.info("%s: %s", snapshot.name, step.plan.headline)
            step.plan.note = {**step.plan.note, SUBJECT: step.about}
            self._requests.submit(self.fsid, step.plan, CALAMARI)


def _subject(request: UserRequest) -> str:
    """Empty for a request that is neither a step nor a user's command to a managed host."""
    plan = request.plan
    return str(
        plan.note.get(SUBJECT) or (plan.about[-1] if plan.kind == KIND and plan.about else "")
    )


def decide(
    snapshot: ClusterSnapshot, pause: Pause = no_yield
) -> tuple[list[Step], list[Wait], list[Finished | Holding]]:
    """The steps to start: none that is running, in backoff or refused by the admission check; one
    per host and one of all rolling work, except for OSDs that restart together."""
    steps: list[Step] = []
    waits: list[Wait] = []
    finished: list[Finished | Holding] = []
    busy = set(snapshot.in_progress.values()) - {""}
    restarting: set[str] = set()
    begun = set(snapshot.in_progress)
    admission = cache(lambda: Admission(snapshot))
    batch: str | None = None
    queued: dict[tuple[str, str], None] = {}
    absent = {access.why_unavailable(snapshot.hosts[name]) for name in snapshot.absent_hosts}
    for finding in _findings(snapshot, pause):
        if isinstance(finding, Wait):
            waits.append(replace(finding, intended=True) if finding.why in absent else finding)
        elif isinstance(finding, Finished | Holding):
            finished.append(finding)
        elif finding.key in begun:
            continue
        elif finding.key in snapshot.failures:
            waits.append(Wait(finding.about, snapshot.failures[finding.key]))
        elif why := _why_held(snapshot, finding, steps):
            waits.append(Wait(finding.about, why, intended=True))
        elif finding.host in busy:
            queued[finding.about, finding.host] = None
        else:
            rolling = is_rolling(finding.plan)
            joins = rolling and finding.batch != "" and finding.batch == batch
            if not joins and (finding.host in restarting or (rolling and batch is not None)):
                continue
            if name := interrupted_by(finding.plan):
                pause()
                if refusal := admission().admit(finding.plan, finding.override):
                    asks = admission().to_query([name])
                    left, command = snapshot.unclean_pgs, finding.accepted_with
                    waits.append(Wait.of_refusal(finding.about, refusal, asks, left, command))
                    continue
            batch = finding.batch if rolling else batch
            begun.add(finding.key)
            steps.append(finding)
            if finding.host:
                (restarting if rolling else busy).add(finding.host)
    waits += [Wait(it, f"Another step runs on {host} first", queued=True) for it, host in queued]
    return steps, waits, finished


def _why_held(snapshot: ClusterSnapshot, step: Step, chosen: list[Step]) -> str:
    """Return which other work keeps a step from running. That work has an alert of its own."""
    claims = snapshot.claims
    if not claims.work:
        return ""
    if step.host and not step.is_maintenance and (holder := claims.reservation_of(step.host)):
        return holder.awaited_for(Claim(HOST, step.host))
    earlier = [command for other in chosen for command in other.plan.commands]
    return why_not_now(snapshot.osd_map, claims, step.plan.commands, earlier)


def _findings(snapshot: ClusterSnapshot, pause: Pause) -> Iterator[Finding]:
    alone = [concern for concern in (deletion, bootstrap, without_maps) if concern.is_due(snapshot)]
    later = (mgr_module, daemons, osds) if not alone and monitors.come_first(snapshot) else ()
    for concern in alone[:1] or CONCERNS:
        pause()
        if concern not in later:
            yield from concern.steps(snapshot)
    if later:
        yield Wait("mon", "The other daemons are deployed when all monitors are in the quorum")
