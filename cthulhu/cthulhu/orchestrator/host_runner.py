"""Runs a request that is one `ceph_daemon` function on one managed host."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Any

import gevent
import msgspec
from gevent.lock import Semaphore

from ..base.clock import now
from ..errors import GatewayError, GatewayUnavailable, listed
from ..remote.jobs import JobFailed, NoAnswer
from ..requests import driver
from ..requests.journalled_runner import JournalledRunner
from ..requests.user_request import State, UserRequest
from .disruptions import CHECKED
from .hosts import HostInventory
from .refusal import Refusal

KIND = "host"
"""`plan.commands` holds the one function with its arguments, `plan.note` a `HostNote`."""
TIMEOUT = 20.0
"""Seconds to wait for a job's return: installing packages or a monitor is slow."""
CHECK_AGAIN_AFTER = 20.0
"""Seconds after which an admitted request that has not run yet passes the check again."""
MAX_ATTEMPTS = 5
"""For a function that keeps being interrupted; then the request fails."""
MAX_LISTED_PACKAGES = 20


class PreliminaryCall(msgspec.Struct):
    """A call to a host before the main job. `server_time` is filled in when it is sent."""

    minion: str
    function: str
    arguments: dict[str, Any]
    gives: bool = False
    """Its result is added to the main job's arguments: fetched for each attempt, never stored."""


class HostNote(msgspec.Struct):
    """The host and step of a request, stored in `Plan.note`."""

    host: str
    minion: str
    step: str = ""
    """The reconciler's step key; empty for a user's request."""
    first: PreliminaryCall | None = None
    encloses: str = ""
    """An argument too long or too secret to store: see `HostInventory.argument_sources`."""
    parallel: bool = False
    """One of the OSDs of a failure domain, which restart together."""


class HostRunner(JournalledRunner):
    """The functions are idempotent, so an interrupted one is run again."""

    def __init__(
        self,
        request: UserRequest,
        *arguments: Any,
        hosts: HostInventory,
        turns: dict[str, Semaphore],
        check: Callable[[UserRequest], Refusal | None],
    ) -> None:
        self._note = msgspec.convert(request.plan.note, HostNote)
        # One request at a time for each host: two may touch the same things
        turn = turns.setdefault(self._note.minion, Semaphore(1))
        super().__init__(request, Semaphore(1) if self._note.parallel else turn, *arguments)
        self._check = check
        self._hosts = hosts
        self._given: dict[str, Any] = {}

    def _minion(self) -> str | None:
        return self._note.minion if self._hosts.is_in_contact(self._note.minion) else None

    def _wait_for_change(self) -> None:
        self._hosts.wait_for_change(driver.RETRY)

    def _clock_of(self, minion_id: str) -> float:
        return self._hosts.clock_of(minion_id)

    def _return_timeout(self) -> float:
        return TIMEOUT

    def _submit(self) -> None:
        self._acquire_slot()
        first = self._note.first
        if self._minion() is None or (
            self._is_still_admitted() and (first is None or self._call_first(first))
        ):
            super()._submit()

    def _is_still_admitted(self) -> bool:
        """Other daemons may have failed while it waited for its host."""
        waited = (now() - self.request.record.requested_at).total_seconds()
        if waited < CHECK_AGAIN_AFTER or not self.request.plan.note.get(CHECKED):
            return True
        refusal = self._check(self.request)
        if refusal and refusal.known:
            self._fail("not_ok_to_stop", str(refusal))
        elif refusal:
            self._release_slot()  # a request behind it may be what brings the monitors back
            self._set_status(self.request, str(refusal))
            gevent.sleep(driver.RETRY)
        return refusal is None

    def _call_first(self, call: PreliminaryCall) -> bool:
        if not self._hosts.is_in_contact(call.minion):
            self._set_status(self.request, f"Waiting for contact with {call.minion}")
            self._wait_for_change()
            return False
        arguments = dict(call.arguments)
        if "server_time" in arguments:
            arguments["server_time"] = time.time()
        try:
            answer = self._jobs.run(call.minion, call.function, [arguments], timeout=TIMEOUT)
        except (NoAnswer, GatewayError) as error:
            self._set_status(
                self.request, f"{call.minion} does not answer {call.function}: {error}"
            )
            gevent.sleep(driver.RETRY)
            return False
        except JobFailed as error:
            self._fail("agent_error", f"{call.minion}: {error}")
            return False
        if not isinstance(answer, dict) or answer.get("error") is not False:
            self._fail_with(answer if isinstance(answer, dict) else {"error_status": repr(answer)})
            return False
        if call.gives:
            self._given = dict(answer["results"][0])
        return True

    def _publish(self, jid: str) -> None:
        function, arguments = self.request.plan.commands[0]
        if "server_time" in arguments:
            self._given["server_time"] = time.time()
        if name := self._note.encloses:
            self._given[name] = self._hosts.argument_sources[name](
                arguments["fsid"], self._note.minion
            )
        self._gateway.publish(
            self._note.minion,
            function,
            [{**arguments, **self._given}],
            jid,
            {"request_key": self.request.key, "not_after": self._not_after()},
        )

    def _executed(self, result: Any) -> None:
        if isinstance(result, dict) and result.get("host"):
            self._hosts.take_report(self._note.minion, result["host"])
        elif isinstance(result, dict) and result.get("error") is False and "host" not in result:
            # A journalled result has no report, and the last one shows the step as pending
            with suppress(NoAnswer, JobFailed, GatewayError, GatewayUnavailable):
                self._hosts.ask(self._note.minion)
        super()._executed(result)

    def _resolve_interrupted(self, why: str) -> None:
        if self.request.record.attempt >= MAX_ATTEMPTS:
            self._fail("interrupted", f"Not finished after {MAX_ATTEMPTS} attempts: {why}")
        else:
            self._move(State.NEW, status=f"{why}; retrying")
            gevent.sleep(driver.RETRY)

    def _fail_with(self, result: Mapping[str, Any]) -> None:
        problem = result.get("problem") or {}
        code = str(problem.get("code") or "command_failed")[:64]
        self._fail(code, str(result.get("error_status") or problem.get("message") or "no reason"))

    def _verify(self) -> None:
        status = "Completed successfully"
        for result in self.request.results:
            if isinstance(result, dict) and result.get("held_back"):
                status += f". Held back: {listed(result['held_back'], MAX_LISTED_PACKAGES)}"
        self._move(State.COMPLETE, status=status)
