"""Reconciler: brings one cluster, step by step, to what is wanted of it.

    woken ─► look ─► what differs? ─► the steps that can be done now ─► each is a UserRequest
      ▲                                                                         │
      └──── a wish, a host's report, a map, the end of a request, a timer ◄─────┘

It never waits inside a pass, and remembers nothing that matters: each pass starts from the wishes in
the database, from what hosts report and from the maps. A step that is under way is not begun again,
also after a restart, since requests survive that. One that has failed rests for a while, longer each
time; a change of the wishes ends the rest.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING

import gevent
from gevent.event import Event
from gevent.lock import RLock

from ..backoff import backoff
from ..requests.caller import Caller
from ..requests.user_request import State, UserRequest
from ..yielding import Pause, Yielder, no_yield
from .host_runner import KIND
from .safety_checks import SafetyChecks
from .snapshot import ClusterSnapshot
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
    interruptions,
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
)
from .steps.step import Finding, Fulfilled, Step, Wait

if TYPE_CHECKING:
    from .engine import Engine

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
"""In the order in which they get hold of a host."""
TIMER = 30.0
SETTLE = 0.05
"""Seconds in which what comes together is taken together."""
FIRST_BACKOFF, LONGEST_BACKOFF = 20.0, 1800.0
FIRST_WORD = 15.0
"""Seconds after our start in which every host that lives has reported."""
CALAMARI = Caller(user="calamari")


@dataclass
class StepFailure:
    """A step that has failed."""

    why: str
    times: int
    until: float
    """Monotonic seconds."""


class Reconciler:
    """One greenlet for each cluster: a sick one holds up no other."""

    def __init__(self, fsid: str, engine: Engine) -> None:
        self.fsid = fsid
        self.waits: list[Wait] = []
        """Why nothing is done about what still differs, by the last pass."""
        self.failures: dict[str, StepFailure] = {}
        self.out_since: dict[str, float] = {}
        """Monitors outside of the quorum, in monotonic seconds."""
        self.done: set[str] = set()
        self.safety_checks = SafetyChecks(lambda: engine.cluster_of(fsid).view, self.wake)
        self.passing = RLock()
        """Held by a pass. Whoever else holds it knows that no step begins."""
        self._engine = engine
        self._woken = Event()
        self._greenlet = gevent.spawn(self._run)

    def wake(self) -> None:
        self._woken.set()

    def retry_now(self) -> None:
        """What failed may be tried again at once: somebody has changed a wish, or asks for it."""
        failed = {trouble.why for trouble in self.failures.values()}
        self.waits = [wait for wait in self.waits if wait.why not in failed]
        self.failures.clear()
        self.wake()

    def stop(self) -> None:
        self._greenlet.kill(block=False)

    def on_end(self, request: UserRequest) -> None:
        """A request of this cluster has ended."""
        key = str(request.plan.note.get("step") or "")
        if key.startswith(interruptions.KEY) or (not key and request.plan.kind == KIND):
            self.safety_checks.on_interruption()
        if key and request.state is State.COMPLETE:
            self.failures.pop(key, None)
            self.done.add(key)
        elif key:
            times = self.failures[key].times + 1 if key in self.failures else 1
            delay = backoff(times, FIRST_BACKOFF, LONGEST_BACKOFF, factor=4)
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
                self._engine.before_pass(self.fsid)
                with self.passing:
                    self._pass()
                self._engine.after_pass(self.fsid)
            except Exception:  # whatever is wrong with one pass, the next one starts afresh
                log.exception("A pass of %s failed", self.fsid)
                gevent.sleep(TIMER / 10)

    def _pass(self) -> None:
        snapshot = self._engine.snapshot(self.fsid)
        if snapshot.cluster.paused:
            self.waits = [Wait("", "The orchestrator is paused")]
            return
        unheard = self._engine.started + FIRST_WORD - time.monotonic()
        if unheard > 0 and not all(host.online for host in snapshot.hosts.values()):
            gevent.spawn_later(unheard, self.wake)  # or daemons would go to whoever speaks first
            return
        before = self.waits
        steps, self.waits, fulfilled = decide(snapshot, Yielder())
        if snapshot.current:
            self.safety_checks.ask(
                (removal.osd_id for removal in removals.draining(snapshot)),
                (wait.asks for wait in self.waits if wait.asks),
            )
        if self.waits != before:
            self._engine.tell(self.fsid)
        for done in fulfilled:
            self._engine.fulfil(self.fsid, done.wish)
        for step in steps:
            if step.mon_number is not None:
                self._engine.keep_mon_number(self.fsid, step.mon_number)
            if step.note_first is not None:
                self._engine.note(self.fsid, *step.note_first)
            log.info("%s: %s", snapshot.name, step.plan.headline)
            if step.flag is not None:
                self._engine.set_flag(self.fsid, *step.flag, CALAMARI)
            else:
                self._engine.requests.submit(self.fsid, step.plan, CALAMARI)


def decide(
    snapshot: ClusterSnapshot, pause: Pause = no_yield
) -> tuple[list[Step], list[Wait], list[Fulfilled]]:
    """What to do now: at most one step on each host, and none that is under way or rests."""
    steps: list[Step] = []
    waits: list[Wait] = []
    fulfilled: list[Fulfilled] = []
    busy = set(snapshot.doing.values()) - {""}
    begun = set(snapshot.doing)
    interrupted = False
    for finding in _findings(snapshot, pause):
        if isinstance(finding, Wait):
            waits.append(finding)
        elif isinstance(finding, Fulfilled):
            fulfilled.append(finding)
        elif finding.key in begun:
            continue
        elif finding.key in snapshot.failures:
            waits.append(Wait(finding.about, snapshot.failures[finding.key]))
        elif finding.host not in busy:
            if finding.key.startswith(interruptions.KEY):
                if interrupted:
                    continue
                interrupted = True
            begun.add(finding.key)
            steps.append(finding)
            if finding.host:
                busy.add(finding.host)
    return steps, waits, fulfilled


def _findings(snapshot: ClusterSnapshot, pause: Pause) -> Iterator[Finding]:
    alone = [concern for concern in (deletion, bootstrap) if concern.is_due(snapshot)]
    later = (mgr_module, daemons, osds) if not alone and monitors.come_first(snapshot) else ()
    for concern in alone[:1] or CONCERNS:
        pause()
        if concern not in later:
            yield from concern.steps(snapshot)
    if later:
        yield Wait("mon", "The other daemons are deployed when all monitors are in the quorum")
