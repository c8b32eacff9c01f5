"""RequestCollection: every UserRequest, unfinished ones with a Runner each."""

from __future__ import annotations

import logging
from collections import Counter
from collections.abc import Callable
from typing import Any, NamedTuple
from uuid import uuid4

import gevent
import msgspec
from django.db import Error as DatabaseError
from gevent.lock import Semaphore

from calamari_api.resources.request import OutputRow, RequestListedRow, RequestRow

from ..base.clock import now
from ..base.hooks import Listeners
from ..cluster.monitor import ClusterMonitor
from ..errors import Conflict, NotFound
from ..events.eventer import Eventer, Severity
from ..events.stream import Stream
from ..listing.parameters import Listing
from ..persistence import requests as journal
from ..persistence.listing import Page
from ..persistence.models import UserRequestRecord
from ..persistence.store import Store
from ..remote.gateway import Gateway
from ..remote.jobs import Jobs
from . import salt_runner
from .caller import Caller
from .cancellable_runner import CancellableRunner
from .detail import detail_of
from .driver import Driver
from .identities import with_pools
from .journalled_runner import may_still_begin
from .kind import AsyncCommand, Kind, MdsMapModifying, OsdMapModifying
from .output import output_of
from .plan import Plan
from .program_runner import ProgramRunner
from .runner import Runner
from .user_request import State, UserRequest, cancellation, row_of

log = logging.getLogger(__name__)

COMMIT_RETRY = 1.0
ENDS = (State.COMPLETE, State.FAILED, State.CANCELLED)
BROKEN_RETRY = 30.0
MAX_CONCURRENT_JOBS = 8
"""Concurrent jobs per cluster: Salt starts a process for each, and a bulk call can submit a
thousand requests."""


class RequestCollection:
    """Submits, resumes, lists and cancels requests. The journal is the source of truth."""

    def __init__(
        self,
        store: Store,
        stream: Stream,
        eventer: Eventer,
        gateway: Gateway,
        jobs: Jobs,
        cluster_of: Callable[[str], ClusterMonitor],
    ) -> None:
        self._store = store
        self._stream = stream
        self._eventer = eventer
        self._gateway = gateway
        self._jobs = jobs
        self._cluster_of = cluster_of
        self.on_end = Listeners[[UserRequest]]()
        """Called for each request that has ended, with any outcome. Must not block."""
        self.why_held: Callable[[UserRequest], str] = lambda _: ""
        """Why a request may not begin or resume yet."""
        self._active: dict[str, _Active] = {}
        self._slots: dict[str, Semaphore] = {}
        """By cluster: the free job slots."""
        self._committed: dict[str, RequestListedRow] = {}
        """The unfinished requests as committed: uncommitted state is never shown."""
        self._ended: Counter[State] = Counter()
        self.drivers: dict[str, Callable[..., Driver]] = {salt_runner.KIND: salt_runner.SaltRunner}
        """By `Plan.kind`; each is called with the arguments of `Driver`."""
        self._of_clusters: set[str] = set()
        """The kinds that send commands to a cluster."""
        for kind in (Kind(), OsdMapModifying(), MdsMapModifying()):
            self.register(kind)
        self.register(AsyncCommand(), ProgramRunner)

    def register(self, kind: Kind, runner: type[Runner] = Runner) -> None:
        """Add a kind of request that a minion of the cluster carries out."""

        def driver(request: UserRequest, *common: Any) -> Driver:
            cluster = self._cluster_of(request.record.fsid or "")
            slots = self._slots.setdefault(cluster.fsid, Semaphore(MAX_CONCURRENT_JOBS))
            return runner(request, kind, cluster, slots, *common)

        if self.drivers.setdefault(kind.name, driver) is not driver:
            raise ValueError(f"The request kind {kind.name} is registered twice")
        self._of_clusters.add(kind.name)

    def counts(self) -> dict[str, int]:
        """Unfinished requests by state (`running` is `verifying`), and those that ended since the
        last call."""
        phases = Counter(row.phase for row in self._committed.values())
        ended, self._ended = self._ended, Counter()
        return {
            "new": phases[State.NEW],
            "submitted": phases[State.SUBMITTED],
            "running": phases[State.VERIFYING],
            "unknown": phases[State.UNKNOWN],
            **{str(state): ended[state] for state in ENDS},
        }

    def known(self, caller: Caller) -> str | None:
        """The request submitted earlier with this Idempotency-Key, if any.

        Raises Conflict if that was a different API call.
        """
        if caller.idempotency_key is None:
            return None
        record = self._store.run(journal.find_by_key, caller.user, caller.idempotency_key)
        return None if record is None else _same(record, caller)

    def submit(
        self, fsid: str | None, plan: Plan, caller: Caller, identifier: str | None = None
    ) -> str:
        """Commit the request and start it; returns its id once it is on disk.

        `identifier`: a UUID that the caller has chosen and stored in advance. Raises MissingCap if
        the cluster is read-only.
        """
        self._driver_of(plan)
        if plan.kind in self._of_clusters and plan.kind != AsyncCommand.name:  # it may only read
            self._cluster_of(fsid or "").require_writable()
        plan = with_pools(plan, lambda: self._cluster_of(fsid or "").view)
        call = caller.call and msgspec.structs.replace(caller.call, if_match=caller.if_match)
        record = UserRequestRecord(
            id=identifier or str(uuid4()),
            fsid=fsid,
            kind=plan.kind,
            headline=plan.headline,
            state=str(State.NEW),
            call=msgspec.to_builtins(call),
            params=msgspec.to_builtins(plan),
            status="New",
            user=caller.user,
            remote=caller.remote,
            idempotency_key=caller.idempotency_key,
            fingerprint=caller.fingerprint,
            requested_at=now(),
        )
        try:
            self._store.run(journal.insert, record)
        except journal.KeyTaken as taken:
            return _same(taken.record, caller)
        request = UserRequest(record)
        self._publish(request)
        if not plan.is_routine:
            self._eventer.emit(Severity.INFO, f"Started: {plan.headline}", fsid=fsid)
        self._start(request)
        return request.id

    def resume(self) -> None:
        """Resume the requests that were unfinished when cthulhu stopped."""
        for record in self._store.run(journal.unfinished):
            log.info("Resuming request %s (%s): %s", record.id, record.state, record.headline)
            try:
                self._start(UserRequest(record))
            except (NotFound, msgspec.ValidationError) as error:
                self._abandon(record, f"Cannot be resumed: {error}")

    def _abandon(self, record: UserRequestRecord, why: str) -> None:
        """Cancel a request that this version cannot resume, so that cthulhu still starts."""
        log.error("Request %s: %s", record.id, why)
        changes = {
            **cancellation(message=why),
            "state": str(State.CANCELLED),
            "completed_at": now(),
        }
        self._store.run(journal.save, record.id, changes)

    def get(self, identifier: str, fsid: str | None = None) -> RequestListedRow:
        row = self._committed.get(identifier)
        if row is None:
            record = self._store.run(journal.get, identifier)
            row = row_of(record) if record is not None else None
        if row is None or (fsid is not None and row.fsid != fsid):
            raise NotFound.of("request", identifier)
        return row

    def detail(self, identifier: str, fsid: str | None = None) -> RequestRow:
        """A request with its API call and commands."""
        row = self.get(identifier, fsid)
        record = self._record(identifier)
        if record is None:
            raise NotFound.of("request", identifier)
        return detail_of(record, row)

    def page(
        self,
        fsid: str | None,
        finished: bool | None,
        listing: Listing | None,
        among: list[str] | None = None,
    ) -> Page:
        return self._store.run(journal.page, fsid, finished, listing, among)

    def cancel(self, identifier: str, fsid: str | None = None) -> RequestListedRow:
        """Cancel a request without rolling it back. A finished one is left as it is."""
        row = self.get(identifier, fsid)
        active = self._active.get(identifier)
        if active is None:
            return row
        request, runner, greenlet = active
        if request.finished:  # its final state is being committed
            greenlet.join()
            return self.get(identifier, fsid)
        if isinstance(runner, CancellableRunner) and runner.must_stop_on_minion:
            self._commit(request, runner.cancel())
            return request.row()
        unsettled = request.state in (State.SUBMITTED, State.UNKNOWN)
        changes = request.move(State.CANCELLED, **cancellation())
        greenlet.kill(block=False)
        self._commit(request, changes)
        self._forget(request)
        if unsettled:
            gevent.spawn(self._abort, request, isinstance(runner, CancellableRunner))
        return request.row()

    def forget_cluster(self, fsid: str) -> None:
        """Cancel the requests that need its ClusterMonitor; those on a host go on."""
        for request in self.needing_monitor(fsid):
            self.cancel(request.id)
        self._slots.pop(fsid, None)

    def needing_monitor(self, fsid: str) -> list[UserRequest]:
        """List the requests that cannot go on without the cluster's ClusterMonitor."""
        return [
            active.request
            for active in self._active.values()
            if active.request.record.fsid == fsid and isinstance(active.runner, Runner)
        ]

    def under_way(self, fsid: str) -> list[UserRequest]:
        """The requests of a cluster for which `on_end` has not been called yet."""
        return [
            active.request for active in self._active.values() if active.request.record.fsid == fsid
        ]

    def unfinished(self) -> list[UserRequest]:
        return [each.request for each in self._active.values() if not each.request.finished]

    def on_output(self, identifier: str, minion_id: str, payload: dict[str, Any]) -> None:
        """A `ceph/async/<request id>` event: a program's output or exit."""
        active = self._active.get(identifier)
        if active is None or not isinstance(active.runner, ProgramRunner):
            return
        request = active.request
        if (minion_id, payload.get("key")) != (request.record.minion_id, request.key):
            return
        names = ("offset", "text", "next", "total", "finished")
        output = {"id": identifier, **{name: payload.get(name) for name in names}}
        self._stream.publish("output", request.record.fsid, output)
        if payload.get("finished"):
            active.runner.wake()

    def output(self, identifier: str, fsid: str | None, offset: int) -> OutputRow:
        """The output of a request's program from byte `offset`. Raises NotFound, NoReply."""
        self.get(identifier, fsid)
        record = self._record(identifier)
        if record is None or record.kind != AsyncCommand.name:
            raise NotFound(f"Request {identifier} does not run a program, so it has no output")
        return output_of(record, self._jobs, offset)

    def _record(self, identifier: str) -> UserRequestRecord | None:
        active = self._active.get(identifier)
        return active.request.record if active else self._store.run(journal.get, identifier)

    def _start(self, request: UserRequest) -> None:
        driver = self._driver_of(request.plan)
        runner = driver(request, self._gateway, self._jobs, self._commit, self._set_status)
        self._committed[request.id] = request.row()
        greenlet = gevent.spawn(self._run, request, runner)
        self._active[request.id] = _Active(request, runner, greenlet)

    def _driver_of(self, plan: Plan) -> Callable[..., Driver]:
        if plan.kind not in self.drivers:
            raise NotFound.of("request kind", plan.kind)
        return self.drivers[plan.kind]

    def _run(self, request: UserRequest, runner: Driver) -> None:
        while why := self.why_held(request):
            self._set_status(request, why)
            gevent.sleep(1)
        while not request.finished:
            try:
                runner.run()
            except Exception:  # a bug says nothing about what was executed, so retry
                log.exception("Internal error in request %s", request.id)
                self._set_status(request, "Internal error (see cthulhu's log); retrying")
                gevent.sleep(BROKEN_RETRY)
        self._forget(request)

    def _forget(self, request: UserRequest) -> None:
        self._active.pop(request.id, None)
        self._committed.pop(request.id, None)
        self.on_end(request)

    def _commit(self, request: UserRequest, changes: dict[str, Any]) -> None:
        """Returns once the changes are on disk, retrying for as long as the database is down."""
        while True:
            try:
                self._store.run(journal.save, request.id, changes)
                break
            except DatabaseError as error:
                log.error("Request %s: cannot write the journal: %s", request.id, error)
                gevent.sleep(COMMIT_RETRY)
        self._publish(request)
        if request.finished:
            self._ended[request.state] += 1
        if request.finished and request.state is not State.CANCELLED:
            self._emit_end(request)

    def _emit_end(self, request: UserRequest) -> None:
        headline = request.plan.headline
        if request.state is State.COMPLETE and request.plan.is_routine:
            return
        if request.state is State.COMPLETE:
            severity, message = Severity.INFO, f"Succeeded: {headline}"
        else:
            severity = Severity.WARNING
            message = f"Failed: {headline} ({request.record.error_message})"
        self._eventer.emit(severity, message, fsid=request.record.fsid)

    def _set_status(self, request: UserRequest, status: str) -> None:
        """Change the status text within a state, without waiting for the database."""
        if request.record.status != status:
            request.record.status = status
            changes = {"status": status, "progress": request.record.progress}
            self._store.later(journal.save, request.id, changes)
            self._publish(request)

    def _publish(self, request: UserRequest) -> None:
        self._committed[request.id] = row = request.row()
        self._stream.publish("request", request.record.fsid, msgspec.to_builtins(row))

    def _abort(self, request: UserRequest, is_program: bool) -> None:
        """Forbid the attempt on the minion, and kill its job. Retries for as long as an
        unresponsive minion could still start the attempt."""
        minion_id = request.record.minion_id or ""
        again = True
        while again:
            again = may_still_begin(request)
            try:
                if request.plan.kind == salt_runner.KIND:
                    self._jobs.run(minion_id, "saltutil.kill_job", [request.record.jid], timeout=10)
                    return
                if is_program:
                    self._jobs.run(minion_id, "ceph.end_program", [request.key], timeout=20)
                    return
                answer = self._jobs.run(
                    minion_id, "ceph.request_outcome", [request.key, True], timeout=10
                )
                if isinstance(answer, dict) and answer.get("state") == "started":
                    self._jobs.run(minion_id, "saltutil.kill_job", [request.record.jid], timeout=10)
                return
            except Exception as error:  # best effort: the request has already ended
                log.info("Aborting request %s on %s: %s", request.id, minion_id, error)
                gevent.sleep(COMMIT_RETRY)


class _Active(NamedTuple):
    request: UserRequest
    runner: Driver
    greenlet: gevent.Greenlet[..., None]


def _same(record: UserRequestRecord, caller: Caller) -> str:
    if record.fingerprint != caller.fingerprint:
        which = f": {record.headline}" if caller.has(record.fsid) else ""
        raise IdempotencyKeyReused(
            f"Idempotency-Key was used for another request{which}", field="Idempotency-Key"
        )
    return record.id


class IdempotencyKeyReused(Conflict):
    """The same Idempotency-Key was sent with a different method, URL or body."""

    code = "idempotency_key_reused"
