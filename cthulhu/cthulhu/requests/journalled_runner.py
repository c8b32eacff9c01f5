"""JournalledRunner: drives a request that a minion carries out under its key, at most once.

Every state can be entered afresh, so carrying on after a crash of cthulhu is the same code as
carrying on at all: the journal says where we were, and the minion's own journal says what was
executed.
"""

from __future__ import annotations

import errno
from abc import abstractmethod
from collections.abc import Callable, Mapping
from typing import Any

import gevent
from gevent.lock import Semaphore

from ..clock import now
from ..errors import GatewayError, GatewayUnavailable
from ..remote.jobs import FunctionMissing, JobFailed, NoAnswer
from . import driver
from .driver import Driver
from .user_request import State, UserRequest

VALID = 20.0
"""Seconds after its publication in which an attempt may be begun on the minion, unless that is
known to need longer. A minion that was
stopped finds the job in its socket when it goes on; by then the request may have ended, because the
map showed its effect or because somebody cancelled it. So the job carries the moment, in terms of
the minion's own clock as its events tell it (`Contacts.clock_of`), after which the minion's
journal forbids it."""
CLOCK_ERROR = 5.0
"""Seconds by which we may be wrong about the minion's clock. What remains: a clock that is set
back by more, or that stands still along with a virtual machine; and a process that is stopped in
the instant between its last look at the clock and the call of librados."""

IN_DOUBT = frozenset(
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
"""Errors that do not say whether it was carried out."""


class JournalledRunner(Driver):
    """Subclasses say which minion carries it out, what is called there, and what a result means."""

    nobody = "Waiting for contact with the host"
    """What is said while there is no minion for it."""

    def __init__(self, request: UserRequest, turns: Semaphore, *arguments: Any) -> None:
        super().__init__(request, *arguments)
        self._turns = turns
        self._has_turn = False
        self._lost = False
        """Nobody on the minion keeps the program of this request any more."""
        self._look_back = request.state is State.SUBMITTED

    @abstractmethod
    def _minion(self) -> str | None:
        """Who is to carry it out now."""

    @abstractmethod
    def _wait_for_news(self) -> None:
        """Sleep until something has changed that this may wait for, or for a moment."""

    @abstractmethod
    def _clock_of(self, minion_id: str) -> float:
        """What the clock of that host shows now, in epoch seconds."""

    @abstractmethod
    def _publish(self, jid: str) -> None:
        """Hand the job to the minion of the record."""

    @abstractmethod
    def _decide(self, why: str) -> None:
        """It was begun and nobody saw its end."""

    @abstractmethod
    def _refused(self, result: Mapping[str, Any]) -> None:
        """The minion could not do it: end the request with the reason."""

    @abstractmethod
    def _verify(self) -> None:
        """It was executed: complete the request when its effect is known."""

    def _patience(self) -> float:
        """Seconds to wait for a return before the minion is asked what has become of the request."""
        return driver.RETURN_TIMEOUT

    def _effect_is_there(self) -> bool:
        """Whether the effect can be seen, so that nobody need be asked."""
        return False

    def run(self) -> None:
        try:
            super().run()
        finally:
            self._end_turn()

    def _steps(self) -> Mapping[State, Callable[[], None]]:
        return {
            State.NEW: self._submit,
            State.SUBMITTED: self._await_return,
            State.UNKNOWN: self._find_out,
            State.VERIFYING: self._verify,
        }

    def _take_turn(self) -> None:
        if not self._has_turn and not self._turns.acquire(blocking=False):
            self._say(self.request, "Waiting for its turn")
            self._turns.acquire()
        self._has_turn = True

    def _end_turn(self) -> None:
        if self._has_turn:
            self._has_turn = False
            self._turns.release()

    def _move(self, state: State, **changes: Any) -> None:
        super()._move(state, **changes)
        if state is not State.SUBMITTED:
            self._end_turn()

    def _submit(self) -> None:
        self._take_turn()
        minion_id = self._minion()
        if minion_id is None:
            self._say(self.request, self.nobody)
            self._wait_for_news()
            return
        if self._gateway.error is not None:
            raise GatewayUnavailable(self._gateway.error)
        jid = self._jobs.new_jid()
        valid = self._jobs.patience(minion_id, VALID)
        # The job id is on disk before the job exists: after a crash we know what to ask for.
        self._move(
            State.SUBMITTED,
            jid=jid,
            minion_id=minion_id,
            attempt=self.request.record.attempt + 1,
            progress={**self.request.record.progress, "valid": valid},
            status="Running",
        )
        self._look_back = False
        try:
            self._publish(jid)
        except GatewayError as refused:
            self._move(State.NEW, status=f"The salt gateway refuses: {refused}; trying again")
            gevent.sleep(driver.RETRY)

    def _not_after(self) -> float:
        return self._clock_of(self.request.record.minion_id or "") + valid_for(self.request)

    def _await_return(self) -> None:
        record = self.request.record
        try:
            result = self._wait()
        except NoAnswer:
            self._ask()
        except FunctionMissing as error:
            self._fail("agent_error", f"{record.minion_id}: {error}")
        except JobFailed as error:
            # Before, while or after it executed anything? The minion's journal knows.
            self._ask(raised=f"{record.minion_id}: {error}")
        else:
            self._returned(result)

    def _wait(self) -> Any:
        """The return of our job. Raises NoAnswer or JobFailed."""
        record = self.request.record
        return self._jobs.wait(
            record.jid or "", record.minion_id or "", self._patience(), self._look_back
        )

    def _returned(self, result: Any) -> None:
        """The job came back with this."""
        self._executed(result)

    def _find_out(self) -> None:
        if not may_still_begin(self.request) and self._effect_is_there():
            self._move(State.VERIFYING, status="The effect is there; checking")
            return
        self._ask()
        if self.request.state is State.UNKNOWN:
            self._wait_for_news()

    def _ask(self, raised: str | None = None) -> None:
        """Ask the minion's journal. An attempt of which it has not heard yet is forbidden, so
        that a job still on its way cannot be executed behind our back.

        `raised`: how the job ended, when it did; one that is then found not to have begun has
        failed for good.
        """
        minion_id = self.request.record.minion_id or ""
        try:
            state, result = self._outcome(minion_id)
        except (NoAnswer, JobFailed, GatewayError) as error:
            self._doubt(f"{minion_id} does not say whether this was done: {error}")
            return
        if state == "finished":
            self._executed(result)
        elif state == "forbidden" and raised is not None:
            self._fail("agent_error", raised)
        elif state == "forbidden":
            self._move(State.NEW, status=f"Not executed by {minion_id}; trying again")
        elif state == "started" and (self._lost or raised is not None):
            # The journal knows the process. Salt's list of jobs may lack one that still works.
            self._decide(f"The agent on {minion_id} died while it executed this")
        elif state == "started" and self.request.state is State.UNKNOWN:
            self._move(State.SUBMITTED, status="Running")

    def _outcome(self, minion_id: str) -> tuple[str, Any]:
        """State and result of our key in the minion's journal. Raises NoAnswer or JobFailed."""
        answer = self._jobs.run(
            minion_id,
            "ceph.request_outcome",
            [self.request.key, True],  # and forbid it if it is absent
            timeout=driver.ASK_TIMEOUT,
            resume=True,
        )
        if not isinstance(answer, dict) or "state" not in answer:
            raise JobFailed(f"request_outcome answered {answer!r:.200}")
        self._lost = bool(answer.get("lost"))
        return str(answer["state"]), answer.get("result")

    def _executed(self, result: Any) -> None:
        if not isinstance(result, dict) or "error" not in result:
            self._doubt(f"{self.request.record.minion_id} answered {result!r:.200}")
        elif result.get("error_code") == errno.ECANCELED:
            self._move(State.NEW, status="Not executed; trying again")
        elif result["error"] and result.get("error_code") in IN_DOUBT:
            self._decide(str(result.get("error_status") or "The monitors did not answer in time"))
        elif result["error"]:
            self._refused(result)
        else:
            progress = {
                **self.request.record.progress,
                "results": result.get("results") or [],
                "versions": result.get("versions") or {},
            }
            self._move(State.VERIFYING, progress=progress, status="Executed; checking")


def valid_for(request: UserRequest) -> float:
    """Seconds for which the last attempt that was published may be begun."""
    return float(request.record.progress.get("valid", VALID))


def may_still_begin(request: UserRequest) -> bool:
    """Whether a minion that wakes up now could begin the last attempt that was published."""
    submitted = request.record.submitted_at
    if submitted is None:
        return False
    return (now() - submitted).total_seconds() < valid_for(request) + CLOCK_ERROR
