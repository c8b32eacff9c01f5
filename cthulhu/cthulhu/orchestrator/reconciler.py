"""Brings one cluster to its desired state: each pass takes a snapshot and submits the next steps.

A pass is triggered by a change of the desired state, a host report, a map, the end of a request or
a timer. It never waits, and keeps no state that matters. A running step is not started twice, even
after a restart, since requests survive that. A failed step backs off exponentially until the
desired state changes.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from typing import TYPE_CHECKING

import gevent
from gevent.event import Event
from gevent.lock import RLock

from ..backoff import backoff
from ..requests.caller import Caller
from ..requests.user_request import State, UserRequest
from ..yielding import Pause, Yielder, no_yield
from .admission import Admission
from .disruptions import interrupted_by, is_rolling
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
from .steps.step import Finding, Finished, Step, Wait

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
"""Seconds to wait, so that one pass handles a burst of changes."""
FIRST_BACKOFF, MAX_BACKOFF = 20.0, 1800.0
STARTUP_GRACE = 15.0
"""Seconds after cthulhu's start within which every live host has reported."""
CALAMARI = Caller(user="calamari")


@dataclass
class StepFailure:
    why: str
    times: int
    until: float
    """Monotonic seconds."""


class Reconciler:
    """One greenlet per cluster, so that a broken cluster delays no other."""

    def __init__(self, fsid: str, engine: Engine) -> None:
        self.fsid = fsid
        self.waits: list[Wait] = []
        """What the last pass was waiting for."""
        self.failures: dict[str, StepFailure] = {}
        self.out_since: dict[str, float] = {}
        """Monitors outside of the quorum, in monotonic seconds."""
        self.done: set[str] = set()
        self.safety_checks = SafetyChecks(lambda: engine.cluster_of(fsid).view, self.wake)
        self.passing = RLock()
        """Held during a pass. Holding it elsewhere keeps steps from starting."""
        self._engine = engine
        self._woken = Event()
        self._greenlet = gevent.spawn(self._run)

    def wake(self) -> None:
        self._woken.set()

    def retry_now(self) -> None:
        """End all backoffs."""
        failed = {failure.why for failure in self.failures.values()}
        self.waits = [wait for wait in self.waits if wait.why not in failed]
        self.failures.clear()
        self.wake()

    def stop(self) -> None:
        self._greenlet.kill(block=False)

    def on_end(self, request: UserRequest) -> None:
        key = str(request.plan.note.get("step") or "")
        if interrupted_by(request.plan):
            self.safety_checks.on_interruption()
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
                self._engine.before_pass(self.fsid)
                with self.passing:
                    self._pass()
                self._engine.after_pass(self.fsid)
            except Exception:  # the next pass starts from scratch
                log.exception("A pass of %s failed", self.fsid)
                gevent.sleep(TIMER / 10)

    def _pass(self) -> None:
        snapshot = self.safety_checks.reading.into(self._engine.snapshot(self.fsid))
        if snapshot.cluster.paused:
            self.waits = [Wait("", "The orchestrator is paused")]
            return
        unreachable = self._engine.started + STARTUP_GRACE - time.monotonic()
        if unreachable > 0 and not all(host.online for host in snapshot.hosts.values()):
            gevent.spawn_later(
                unreachable, self.wake
            )  # or the first host to report gets all daemons
            return
        before = self.waits
        steps, self.waits, finished = decide(snapshot, Yielder())
        if snapshot.current:
            self.safety_checks.ask(
                (removal.osd_id for removal in removals.draining(snapshot)),
                (name for wait in self.waits for name in wait.asks),
            )
        if self.waits != before:
            self._engine.notify(self.fsid)
        for done in finished:
            self._engine.finish(self.fsid, done.item)
        for step in steps:
            if step.mon_number is not None:
                self._engine.keep_mon_number(self.fsid, step.mon_number)
            if step.annotate_first is not None:
                self._engine.annotate(self.fsid, *step.annotate_first)
            log.info("%s: %s", snapshot.name, step.plan.headline)
            if step.flag is not None:
                self._engine.set_flag(self.fsid, *step.flag, CALAMARI)
            else:
                self._engine.requests.submit(self.fsid, step.plan, CALAMARI)


def decide(
    snapshot: ClusterSnapshot, pause: Pause = no_yield
) -> tuple[list[Step], list[Wait], list[Finished]]:
    """The steps to start: none that is running, in backoff or refused by the admission check; one
    per host and one of all rolling work, except for OSDs that restart together."""
    steps: list[Step] = []
    waits: list[Wait] = []
    finished: list[Finished] = []
    busy = set(snapshot.in_progress.values()) - {""}
    restarting: set[str] = set()
    begun = set(snapshot.in_progress)
    admission = cache(lambda: Admission(snapshot))
    batch: str | None = None
    for finding in _findings(snapshot, pause):
        if isinstance(finding, Wait):
            waits.append(finding)
        elif isinstance(finding, Finished):
            finished.append(finding)
        elif finding.key in begun:
            continue
        elif finding.key in snapshot.failures:
            waits.append(Wait(finding.about, snapshot.failures[finding.key]))
        elif finding.host not in busy:
            rolling = is_rolling(finding.plan)
            joins = rolling and finding.batch != "" and finding.batch == batch
            if not joins and (finding.host in restarting or (rolling and batch is not None)):
                continue
            if name := interrupted_by(finding.plan):
                pause()
                if refusal := admission().admit(finding.plan, finding.force):
                    waits.append(Wait(finding.about, str(refusal), admission().to_query([name])))
                    continue
            batch = finding.batch if rolling else batch
            begun.add(finding.key)
            steps.append(finding)
            if finding.host:
                (restarting if rolling else busy).add(finding.host)
    return steps, waits, finished


def _findings(snapshot: ClusterSnapshot, pause: Pause) -> Iterator[Finding]:
    alone = [concern for concern in (deletion, bootstrap, without_maps) if concern.is_due(snapshot)]
    later = (mgr_module, daemons, osds) if not alone and monitors.come_first(snapshot) else ()
    for concern in alone[:1] or CONCERNS:
        pause()
        if concern not in later:
            yield from concern.steps(snapshot)
    if later:
        yield Wait("mon", "The other daemons are deployed when all monitors are in the quorum")
