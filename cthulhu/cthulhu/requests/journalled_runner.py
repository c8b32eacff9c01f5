"""JournalledRunner: drives a request that a minion executes at most once per attempt id.

Every state can be re-entered, so crash recovery needs no code of its own: our journal has the
state, and the minion's journal has what was executed.
"""

from __future__ import annotations

import errno
from abc import abstractmethod
from collections.abc import Callable, Mapping
from typing import Any

import gevent
from gevent.lock import Semaphore

from ..base.clock import now
from ..errors import GatewayError, GatewayUnavailable
from ..remote.jobs import FunctionMissing, JobFailed, NoAnswer
from . import driver
from .driver import Driver
from .user_request import State, UserRequest

VALID = 20.0
"""Seconds after publication within which an attempt may start; more for slow agents.

A suspended minion finds the job in its socket when it resumes, possibly after the request has
completed or been cancelled. So the job carries a deadline on the minion's own clock
(`Contacts.clock_of`).
"""
CLOCK_ERROR = 5.0
"""Margin for our estimate of the minion's clock. Not covered: a clock that is set back by more or
is paused with its VM, and a process suspended between its clock check and the librados call."""

INDETERMINATE = frozenset(
    {
        errno.ETIMEDOUT,
        errno.EINTR,
        errno.ENOTCONN,
        errno.ECONNRESET,
        errno.ESHUTDOWN,
        errno.EINPROGRESS,
        errno.EOWNERDEAD,
    }
)
"""Errors after which the command may or may not have been executed."""


class JournalledRunner(Driver):
    """Subclasses choose the minion and the function, and interpret the result."""

    no_contact_status = "Waiting for contact with the host"
    """The status while no minion is available."""

    def __init__(self, request: UserRequest, slots: Semaphore, *arguments: Any) -> None:
        super().__init__(request, *arguments)
        self._slots = slots
        self._has_slot = False
        self._lost = False
        """The process of this request has disappeared from the minion."""
        self._cache_first = request.state is State.SUBMITTED

    @abstractmethod
    def _minion(self) -> str | None:
        """The minion to execute it now."""

    @abstractmethod
    def _wait_for_change(self) -> None:
        """Sleep briefly, or until something relevant changes."""

    @abstractmethod
    def _clock_of(self, minion_id: str) -> float:
        """The host's current time, in epoch seconds."""

    @abstractmethod
    def _publish(self, jid: str) -> None:
        """Publish the job to the record's minion."""

    @abstractmethod
    def _resolve_interrupted(self, why: str) -> None:
        """Handle an attempt that started but has no known result."""

    @abstractmethod
    def _fail_with(self, result: Mapping[str, Any]) -> None:
        """Fail the request with the minion's error."""

    @abstractmethod
    def _verify(self) -> None:
        """Complete an executed request once its effect is visible."""

    def _return_timeout(self) -> float:
        return driver.RETURN_TIMEOUT

    def _effect_is_visible(self) -> bool:
        """Whether the effect is visible, which makes querying the minion unnecessary."""
        return False

    def run(self) -> None:
        try:
            super().run()
        finally:
            self._release_slot()

    def _steps(self) -> Mapping[State, Callable[[], None]]:
        return {
            State.NEW: self._submit,
            State.SUBMITTED: self._await_return,
            State.UNKNOWN: self._resolve_unknown,
            State.VERIFYING: self._verify,
        }

    def _acquire_slot(self) -> None:
        if not self._has_slot and not self._slots.acquire(blocking=False):
            self._set_status(self.request, "Queued behind other requests")
            self._slots.acquire()
        self._has_slot = True

    def _release_slot(self) -> None:
        if self._has_slot:
            self._has_slot = False
            self._slots.release()

    def _move(self, state: State, **changes: Any) -> None:
        super()._move(state, **changes)
        if state is not State.SUBMITTED:
            self._release_slot()

    def _submit(self) -> None:
        self._acquire_slot()
        minion_id = self._minion()
        if minion_id is None:
            self._set_status(self.request, self.no_contact_status)
            self._wait_for_change()
            return
        if self._gateway.error is not None:
            raise GatewayUnavailable(self._gateway.error)
        jid = self._jobs.new_jid()
        valid = self._jobs.timeout_for(minion_id, VALID)
        # Commit the job id before publishing, so that the job can be found after a crash.
        self._move(
            State.SUBMITTED,
            jid=jid,
            minion_id=minion_id,
            attempt=self.request.record.attempt + 1,
            progress={**self.request.record.progress, "valid": valid},
            status="Running",
        )
        self._cache_first = False
        try:
            self._publish(jid)
        except GatewayError as refused:
            self._move(State.NEW, status=f"Rejected by salt-gateway: {refused}; retrying")
            gevent.sleep(driver.RETRY)

    def _not_after(self) -> float:
        return self._clock_of(self._minion_id) + valid_for(self.request)

    def _await_return(self) -> None:
        record = self.request.record
        try:
            result = self._wait()
        except NoAnswer:
            self._query_outcome()
        except FunctionMissing as error:
            self._fail("agent_error", f"{record.minion_id}: {error}")
        except JobFailed as error:
            # Only the minion's journal shows whether anything was executed.
            self._query_outcome(raised=f"{record.minion_id}: {error}")
        else:
            self._returned(result)

    def _wait(self) -> Any:
        """The return of our job. Raises NoAnswer or JobFailed."""
        jid = self.request.record.jid or ""
        return self._jobs.wait(jid, self._minion_id, self._return_timeout(), self._cache_first)

    def _returned(self, result: Any) -> None:
        self._executed(result)

    def _resolve_unknown(self) -> None:
        if not may_still_begin(self.request) and self._effect_is_visible():
            self._move(State.VERIFYING, status="The change is visible; verifying")
            return
        self._query_outcome()
        if self.request.state is State.UNKNOWN:
            self._wait_for_change()

    def _query_outcome(self, raised: str | None = None) -> None:
        """Query the minion's journal. An attempt unknown to it is forbidden there, so that a
        delayed job cannot run later.

        `raised`: the job's error, if any; with it, an attempt that never started is a final
        failure.
        """
        minion_id = self._minion_id
        try:
            state, result = self._outcome(minion_id)
        except (NoAnswer, JobFailed, GatewayError) as error:
            self._set_unknown(f"Cannot get the outcome from {minion_id}: {error}")
            return
        if state == "finished":
            self._executed(result)
        elif state == "forbidden" and raised is not None:
            self._fail("agent_error", raised)
        elif state == "forbidden":
            self._move(State.NEW, status=f"Not executed by {minion_id}; retrying")
        elif state == "started" and (self._lost or raised is not None):
            # The journal tracks the process; Salt's job list can miss one that still runs.
            self._resolve_interrupted(f"The agent on {minion_id} died while executing this request")
        elif state == "started" and self.request.state is State.UNKNOWN:
            self._move(State.SUBMITTED, status="Running")

    def _outcome(self, minion_id: str) -> tuple[str, Any]:
        """State and result of this attempt in the minion's journal. Raises NoAnswer, JobFailed."""
        answer = self._jobs.run(
            minion_id,
            "ceph.request_outcome",
            [self.request.key, True],  # and forbid it if it is absent
            timeout=driver.QUERY_TIMEOUT,
            resume=True,
        )
        if not isinstance(answer, dict) or "state" not in answer:
            raise JobFailed(f"request_outcome returned {answer!r:.200}")
        self._lost = bool(answer.get("lost"))
        if answer.get("percent") is not None:
            self.request.reached((int(answer["percent"]), 100))
            self._set_status(self.request, f"Running: {answer['percent']} %")
        return str(answer["state"]), answer.get("result")

    def _executed(self, result: Any) -> None:
        if not isinstance(result, dict) or "error" not in result:
            self._set_unknown(f"{self.request.record.minion_id} returned {result!r:.200}")
        elif result.get("error_code") == errno.ECANCELED:
            self._move(State.NEW, status="Not executed; retrying")
        elif result["error"] and result.get("error_code") in INDETERMINATE:
            self._resolve_interrupted(
                str(result.get("error_status") or "The mons did not respond in time")
            )
        elif result["error"]:
            self._fail_with(result)
        else:
            progress = {
                **self.request.record.progress,
                "results": result.get("results") or [],
                "versions": result.get("versions") or {},
            }
            self._move(State.VERIFYING, progress=progress, status="Executed; verifying")


def valid_for(request: UserRequest) -> float:
    """Seconds within which the last published attempt may start."""
    return float(request.record.progress.get("valid", VALID))


def may_still_begin(request: UserRequest) -> bool:
    """Whether a minion that resumes now could still start the last published attempt."""
    submitted = request.record.submitted_at
    if submitted is None:
        return False
    return (now() - submitted).total_seconds() < valid_for(request) + CLOCK_ERROR
