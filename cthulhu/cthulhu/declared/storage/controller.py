"""Creates and updates the storage of one version of a cluster spec. It never deletes.

    pending ──seen as declared──► applied ──differs──► drift: listed, or with `repair` pending again
       ▲                             │
       └──the spec is applied again──┘

What is pending is stored, so that a restart neither skips an object nor repairs a reported one.

Each step passes the guard. What a person has accepted holds for one request, so the same step is
judged again after a change by hand. A step with any other risk stays pending, and needs a person.
"""

from __future__ import annotations

import logging
import time
from collections import Counter
from collections.abc import Mapping, Sequence
from textwrap import shorten

import gevent
import msgspec
from gevent.event import Event

from calamari_api.resources import work as api
from calamari_api.resources.cluster_spec import PlannedRow
from calamari_api.risks import (
    CANNOT_CHECK,
    FORMATS_DISKS,
    NEVER_CLEAN,
    NODOWN,
    PGS_INACTIVE,
    Override,
    Risk,
)

from ...base.backoff import backoff
from ...cluster.view import ClusterView
from ...errors import CalamariError, Conflict
from ...events.eventer import Eventer, Severity
from ...orchestrator.engine import Engine
from ...orchestrator.pending_changes import pending_changes, stored_plan
from ...orchestrator.steps import bootstrap, deletion
from ...persistence.orchestrator import Declaration
from ...requests.caller import Caller
from ...requests.plan import Plan
from ...requests.user_request import State, UserRequest
from ...work.claims import Claim, Work
from .. import kept
from ..risks import distinct, why_waiting
from .entry import POOL, Entry
from .kinds import KINDS
from .progress import Attempts, Progress, StorageStatus
from .survey import Difference, survey

log = logging.getLogger(__name__)

ANNOTATION = "storage"
NOTE = "declared"
"""In a request's plan: the key of its object."""
ACCEPTED = "declared with"
"""There too: the version, and what was accepted for the step. A failure gives that back."""
TRANSIENT = {CANNOT_CHECK, NODOWN, PGS_INACTIVE}
"""The risks that end without a person, when the cluster answers or its hosts are back."""
UNCHECKED_FOR = 600.0
"""Seconds after which a step that still cannot be checked needs a person."""
CEPH_NAMES = {"standby_replay": "allow_standby_replay"}
"""The settings that Ceph names differently from a spec."""
MAX_RUNNING = 16
READ_TIMEOUT = 120.0
MIN_PAUSE, DRIFT_INTERVAL = 1.0, 60.0
REST_FACTOR = 50
"""Looking for drift takes at most one part of the time in so many."""
FIRST_BACKOFF, MAX_BACKOFF = 2.0, 600.0
FAILED_AFTER = 3
"""Attempts. A manager that restarts, or a map that is a moment late, fails one or two."""


class StorageController:
    def __init__(
        self,
        row: Declaration,
        entries: Mapping[str, Entry],
        repairs: bool,
        engine: Engine,
        eventer: Eventer,
    ) -> None:
        self._row, self._entries, self._repairs = row, entries, repairs
        self._engine, self._eventer = engine, eventer
        self._progress = Progress()
        self._steps: dict[str, PlannedRow] = {}
        self._waits: dict[str, str] = {}
        self._held: dict[str, str] = {}
        """For each object, which other work holds a setting that differs."""
        self._risky: dict[str, str] = {}
        """For each object, why its step needs a person."""
        self._unchecked_since: dict[str, float] = {}
        self._attempts: dict[str, Attempts] = {}
        self._completed = Counter[str]()
        """Requests that have completed since their object was last seen as declared."""
        self._drift: dict[str, str] = {}
        self._unknown = dict.fromkeys(entries, "It has not been read yet")
        self._woken = Event()
        self._stopped = False
        self._active_at = self._survey_at = time.monotonic()

    @property
    def accepted(self) -> Mapping[str, list[str]]:
        """As in Progress."""
        return self._progress.accepted

    def start(self, accepted: Mapping[str, list[str]] | None = None) -> None:
        """`accepted` is given for a new version, as for `apply`."""
        stored = self._engine.cluster(self._row.fsid).annotations.get(ANNOTATION, "{}")
        self._progress = msgspec.json.decode(stored, type=Progress)
        if not self._entries and not self._progress.known:
            return
        if self._progress.version != self._row.version:
            self._progress.accepted = {}
            self.apply(stored_plan(self._row), accepted or {})
        else:
            self._take_steps(stored_plan(self._row))
            for request in self._engine.requests.under_way(self._row.fsid):
                self._spend_acceptance(request.plan)  # a crash may have come first
        gevent.spawn(self._run)

    def apply(self, plan: Sequence[PlannedRow], accepted: Mapping[str, list[str]]) -> bool:
        """Make all objects pending, with what was accepted for each. Return whether the plan has a
        step for any."""
        if not self._entries and not self._progress.known:
            return False
        progress = self._progress
        progress.version, progress.pending = self._row.version, set(self._entries)
        progress.known |= progress.pending
        self._take_steps(plan)
        progress.accepted = {
            key: sorted({*progress.accepted.get(key, ()), *accepted.get(key, ())})
            for key in self._steps
        }
        self._risky.clear()
        self._attempts.clear()
        self._completed.clear()
        self._drift = {key: it for key, it in self._drift.items() if key not in self._entries}
        self._save()
        self._wake()
        return bool(self._steps)

    def stop(self) -> None:
        """Its requests go on."""
        self._stopped = True
        self._woken.set()

    def on_end(self, request: UserRequest) -> None:
        if (key := request.plan.note.get(NOTE, "")) in self._entries:
            if request.state is State.COMPLETE:
                self._completed[key] += 1
            else:
                self._failed(key, request.record.error_message or request.record.status)
                version, accepted = request.plan.note.get(ACCEPTED, (None, []))
                if version == self._row.version and key in self._progress.pending:
                    self._progress.accepted.setdefault(key, accepted)
            self._wake()

    def status(self) -> StorageStatus:
        """A repair that needs a person is drift. A step that a person has applied is a failure."""
        attempts = [(key, it) for key, it in self._attempts.items() if key in self._steps]
        waits = [why for key, why in self._waits.items() if key in self._steps]
        unrepaired = self._unrepaired()
        refused = [why for key, why in self._risky.items() if key not in unrepaired]
        due = self._steps.keys() - unrepaired.keys()
        return StorageStatus(
            left=[self._steps[key] for key in self._entries if key in due],
            waits=waits + [f"{key}: {it.why}" for key, it in attempts if not it.is_failure],
            failures=refused + [f"{key}: {it.why}" for key, it in attempts if it.is_failure],
            drift=sorted((self._drift | unrepaired).values()),
            unknown=[f"{key}: {why}" for key, why in self._unknown.items()],
        )

    def _unrepaired(self) -> dict[str, str]:
        return {key: why for key, why in self._risky.items() if key not in self.accepted}

    def work(self) -> list[Work]:
        """Return what is still to be created or repaired, for the register."""
        status = self.status()
        if not (status.left or self._held or self._risky):
            return []
        for_a_person = [*status.failures, *self._unrepaired().values()]
        reasons = [*for_a_person, *status.waits, *self._held.values()]
        state = api.State.WAITING if reasons else api.State.RUNNING
        is_only_held = self._steps.keys() <= {*self._held, *self._risky}
        return [
            Work(
                kind=api.Kind.DECLARED_STORAGE,
                object=self._row.name,
                headline=f"Storage of the cluster spec {self._row.name}",
                state=api.State.NEEDS_PERSON if for_a_person else state,
                status=reasons[0] if reasons else status.left[0].headline,
                user=self._row.changed_by,
                progress=None if is_only_held else (len(status.left),),
                needs_ending=False,
            )
        ]

    def _take_steps(self, plan: Sequence[PlannedRow]) -> None:
        self._steps = {it.storage: it for it in plan if it.storage in self._progress.pending}

    def _wake(self) -> None:
        self._active_at = time.monotonic()
        self._woken.set()

    def _run(self) -> None:
        while not self._stopped:
            self._woken.clear()
            before = self.status()
            try:
                self._pass()
            except Exception:  # the next pass starts from scratch
                log.exception("A pass over the storage of %s failed", self._row.name)
            if self.status() != before and not self._stopped:
                self._engine.wake([self._row.fsid])
            gevent.sleep(MIN_PAUSE)
            # The longer nothing has happened, the less often it looks
            pause = min((time.monotonic() - self._active_at) / 20, DRIFT_INTERVAL)
            rest = min(max(self._survey_at - time.monotonic(), MIN_PAUSE), DRIFT_INTERVAL)
            self._woken.wait(pause if self._progress.pending else rest)

    def _pass(self) -> None:
        pending = self._progress.pending
        if why := self._blocked():
            self._waits = dict.fromkeys(pending, why)
            self._unknown = dict.fromkeys(self._entries, why)
            self._survey_at = time.monotonic() + DRIFT_INTERVAL / 6
            return
        view, began = self._engine.cluster_of(self._row.fsid).view, time.monotonic()
        is_full = began >= self._survey_at
        # Before the reading: a request that ends during it may not show in it
        running = self._running()
        # Pools are in the OSD map, so a slow gateway or manager need not delay their comparison
        pools = {key for key, entry in self._entries.items() if entry.kind == POOL}
        keys = (self._progress.known if is_full else pending | pools) - running
        keys -= {key for key, it in self._attempts.items() if it.retry_at > began}
        seen = survey(view, keys, READ_TIMEOUT)
        if is_full:
            cost = time.monotonic() - began
            rest = DRIFT_INTERVAL if seen.unknown else max(DRIFT_INTERVAL, REST_FACTOR * cost)
            self._survey_at = time.monotonic() + rest
        if self._stopped:
            return
        self._waits = {}
        for key in keys - self._entries.keys() - seen.unknown.keys():
            self._note_undeclared(key, key in seen.found)
        due = []
        for key in (key for key in self._entries if key in keys):
            if key in seen.unknown:
                self._unknown[key] = seen.unknown[key]
                self._waits[key] = f"{key}: {seen.unknown[key]}"
                continue
            difference = self._without_held(Difference(self._entries[key], seen.found.get(key)))
            if difference and self._is_due(difference) and (part := self._allowed(difference)):
                self._steps.setdefault(key, part.step())
                due.append(part)
        self._save()
        for difference in due:
            if len(self._running()) < MAX_RUNNING:
                self._begin(view, difference)

    def _without_held(self, difference: Difference) -> Difference | None:
        """Leave out the settings that other work holds. Return None if nothing else differs."""
        entry = difference.entry
        self._held.pop(entry.key, None)
        if difference.is_settled or not (self._repairs or entry.key in self._progress.pending):
            return difference
        claims = self._engine.work.claims(self._row.fsid)
        free = set(entry.settings)
        for name in difference.changed:
            claim = Claim(entry.kind, entry.id, CEPH_NAMES.get(name, name))
            if holder := claims.holder_of(claim):
                free.remove(name)
                self._held[entry.key] = self._waits[entry.key] = holder.awaited_for(claim)
        rest = difference.only(free)
        if not rest.is_settled:
            return rest
        self._unknown.pop(entry.key, None)
        self._drift[entry.key] = f"{difference.drift()}. {self._held[entry.key]}"
        return None

    def _blocked(self) -> str:
        """Why nothing is read or changed now."""
        if self._stopped:
            return "The cluster spec has changed"
        snapshot = self._engine.snapshot(self._row.fsid)
        if deletion.is_due(snapshot):
            return "The cluster is being deleted"
        if snapshot.paused:
            return "The orchestrator is paused"
        if not self._progress.begun:
            parts = {step.service.partition(".")[0] for step in pending_changes(snapshot)}
            if bootstrap.is_due(snapshot) or not parts.isdisjoint(("mon", "mgr", "osd")):
                return "Storage is created when monitors, managers and OSDs are deployed"
        if not snapshot.current or not snapshot.osd_map:
            return "No host with a monitor reports this cluster"
        if read_only := self._engine.cluster_of(self._row.fsid).read_only:
            return read_only.reason
        if not any(osd.up for osd in snapshot.osd_map.osds):
            return "No OSD is up"
        self._progress.begun = True
        return ""

    def _note_undeclared(self, key: str, exists: bool) -> None:
        if exists:
            self._drift[key] = f"The {key} is no longer declared; it is not deleted"
        else:
            self._drift.pop(key, None)
            self._progress.known.discard(key)

    def _is_due(self, difference: Difference) -> bool:
        """Record what was seen of a declared object. Returns whether it needs a request."""
        key, pending = difference.entry.key, self._progress.pending
        self._unknown.pop(key, None)
        self._drift.pop(key, None)
        if difference.is_settled:
            pending.discard(key)
            self._progress.accepted.pop(key, None)
            self._risky.pop(key, None)
            self._unchecked_since.pop(key, None)
            self._steps.pop(key, None)
            self._attempts.pop(key, None)
            self._completed.pop(key, None)
            return False
        if key not in pending:
            if not self._repairs or difference.conflict:
                self._drift[key] = difference.drift()
                return False
            pending.add(key)
            self._active_at = time.monotonic()
        return True

    def _allowed(self, difference: Difference) -> Difference | None:
        """Return the part that may go to the guard: all of a person's step, less of a repair."""
        key = difference.entry.key
        if key in self.accepted:
            return difference
        if kept.is_kept(self._engine.cluster(self._row.fsid), key):
            self._risky[key] = f"{difference.drift()}. {kept.WHY}"
            return None
        if difference.conflict:
            return difference
        if (part := difference.harmless_part()) is None:
            self._completed.pop(key, None)
            self._wait_for_a_person(difference, difference.risks_of_repair())
        return part

    def _begin(self, view: ClusterView, difference: Difference) -> None:
        entry = difference.entry
        if not self._progress.pending.isdisjoint(entry.needs - self._unrepaired().keys()):
            return
        try:
            if why := KINDS[entry.kind].waits_for(view, entry):
                self._waits[entry.key] = why
                return
            # Ceph may store a value in another form, which no further request would change
            is_futile = difference.conflict or self._completed[entry.key] >= FAILED_AFTER
            plan = None if is_futile else difference.plan(view)
            if plan is None:
                self._risky.pop(entry.key, None)
                self._failed(entry.key, difference.conflict or difference.drift())
            elif not self._blocked():
                self._submit(view, difference, plan)
        except CalamariError as error:
            self._risky.pop(entry.key, None)
            self._failed(entry.key, error.detail, is_known=error.status != 503)

    def _submit(self, view: ClusterView, difference: Difference, plan: Plan) -> None:
        key, guard = difference.entry.key, self._engine.guard
        accepted = self.accepted.get(key)
        override = None if accepted is None else Override(accepted=tuple(accepted))
        plan.note = {**plan.note, NOTE: key}
        try:
            with guard.admitting(view, plan, override, work_id=""):
                if self._stopped:
                    return
                if accepted is None:
                    message = f"{self._row.name}: {shorten(difference.drift(), 500)}; repairing it"
                    self._eventer.emit(Severity.INFO, message, fsid=self._row.fsid)
                else:
                    plan.note[ACCEPTED] = [self._row.version, accepted]
                self._risky.pop(key, None)
                self._engine.requests.submit(view.fsid, plan, Caller(user=self._row.changed_by))
            self._spend_acceptance(plan)
        except Conflict as error:
            if self._may_pass_later(key, {risk.code for risk in error.risks}):
                self._risky.pop(key, None)
                why = ". ".join(risk.detail for risk in error.risks) or error.detail
                self._waits[key] = f"{key}: {why}"
            else:
                self._wait_for_a_person(difference, distinct(error.risks))

    def _spend_acceptance(self, plan: Plan) -> None:
        if plan.note.get(ACCEPTED, [None])[0] == self._row.version and not self._stopped:
            self._progress.accepted.pop(plan.note[NOTE], None)
            self._save()

    def _may_pass_later(self, key: str, codes: set[str]) -> bool:
        """Return whether a step with these risks is likely to pass without a person."""
        now = time.monotonic()
        if CANNOT_CHECK not in codes:
            self._unchecked_since.pop(key, None)
        elif now - self._unchecked_since.setdefault(key, now) > UNCHECKED_FOR:
            return False
        steps = pending_changes(self._engine.snapshot(self._row.fsid))
        gets_osds = any(FORMATS_DISKS in step.risks for step in steps)
        return codes <= TRANSIENT | ({NEVER_CLEAN} if gets_osds else set())

    def _wait_for_a_person(self, difference: Difference, risks: Sequence[Risk]) -> None:
        self._risky[difference.entry.key] = f"{difference.drift()}. {why_waiting(risks)}"

    def _failed(self, key: str, why: str, is_known: bool = True) -> None:
        count = self._attempts[key].count + 1 if key in self._attempts else 1
        retry_at = time.monotonic() + backoff(count, FIRST_BACKOFF, MAX_BACKOFF)
        self._attempts[key] = Attempts(count, why, retry_at, is_known and count >= FAILED_AFTER)

    def _running(self) -> set[str]:
        requests = self._engine.requests.under_way(self._row.fsid)
        return {request.plan.note[NOTE] for request in requests if NOTE in request.plan.note}

    def _save(self) -> None:
        text = msgspec.json.encode(self._progress, order="sorted").decode()
        if self._engine.cluster(self._row.fsid).annotations.get(ANNOTATION) != text:
            self._engine.annotate(self._row.fsid, ANNOTATION, text)
