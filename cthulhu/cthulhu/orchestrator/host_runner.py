"""HostRunner: drives a request that is one function of `ceph_daemon` on one managed host."""

from __future__ import annotations

import time
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

import gevent
import msgspec
from gevent.lock import Semaphore

from ..errors import GatewayError, GatewayUnavailable
from ..remote.jobs import JobFailed, NoAnswer
from ..requests import driver
from ..requests.journalled_runner import JournalledRunner
from ..requests.user_request import State, UserRequest
from .hosts import HostInventory

KIND = "host"
"""`plan.commands` holds the one function with its arguments, `plan.note` a `HostNote`."""
PATIENCE = 20.0
"""Seconds to wait for a return: packages, stores and monitors take their time."""
MOST_ATTEMPTS = 5
"""Of a function that does not come to its end; whoever wants it then asks anew."""


class Question(msgspec.Struct):
    """What is asked of a host before the work begins. `server_time` among the arguments is that of
    the moment in which it is asked."""

    minion: str
    function: str
    arguments: dict[str, Any]
    gives: bool = False
    """Its answer belongs to the arguments of the work. It is asked for at each attempt, and never
    written down."""


class HostNote(msgspec.Struct):
    """Where it is done, and for what."""

    host: str
    minion: str
    step: str = ""
    """What the reconciler calls it (`orchestrator.steps`); empty: somebody asked for it."""
    first: Question | None = None
    encloses: str = ""
    """An argument that is too long or too secret to be written down: see `HostInventory.enclosures`."""


class HostRunner(JournalledRunner):
    """Each of these functions can be repeated and then completes, so one that was interrupted is
    carried out again. It is complete when the host says that it is done."""

    def __init__(
        self,
        request: UserRequest,
        *arguments: Any,
        hosts: HostInventory,
        turns: dict[str, Semaphore],
    ) -> None:
        self._note = msgspec.convert(request.plan.note, HostNote)
        # One request at a time for each host: two may touch the same things
        super().__init__(request, turns.setdefault(self._note.minion, Semaphore(1)), *arguments)
        self._hosts = hosts
        self._given: dict[str, Any] = {}

    def _minion(self) -> str | None:
        return self._note.minion if self._hosts.is_in_contact(self._note.minion) else None

    def _wait_for_news(self) -> None:
        self._hosts.wait_for_news(driver.RETRY)

    def _clock_of(self, minion_id: str) -> float:
        return self._hosts.clock_of(minion_id)

    def _patience(self) -> float:
        return PATIENCE

    def _submit(self) -> None:
        self._take_turn()
        if self._minion() is None or self._note.first is None or self._ask_first(self._note.first):
            super()._submit()

    def _ask_first(self, question: Question) -> bool:
        """Whether the work may begin."""
        if not self._hosts.is_in_contact(question.minion):
            self._say(self.request, f"Waiting for contact with {question.minion}")
            self._wait_for_news()
            return False
        arguments = dict(question.arguments)
        if "server_time" in arguments:
            arguments["server_time"] = time.time()
        try:
            answer = self._jobs.run(
                question.minion, question.function, [arguments], timeout=PATIENCE
            )
        except (NoAnswer, GatewayError) as error:
            self._say(
                self.request, f"{question.minion} does not answer {question.function}: {error}"
            )
            gevent.sleep(driver.RETRY)
            return False
        except JobFailed as error:
            self._fail("agent_error", f"{question.minion}: {error}")
            return False
        if not isinstance(answer, dict) or answer.get("error") is not False:
            self._refused(answer if isinstance(answer, dict) else {"error_status": repr(answer)})
            return False
        if question.gives:
            self._given = dict(answer["results"][0])
        return True

    def _publish(self, jid: str) -> None:
        function, arguments = self.request.plan.commands[0]
        if "server_time" in arguments:
            self._given["server_time"] = time.time()
        if name := self._note.encloses:
            self._given[name] = self._hosts.enclosures[name](arguments["fsid"], self._note.minion)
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
            # The journal has answered, without a report: by the last one, this step is still to do
            with suppress(NoAnswer, JobFailed, GatewayError, GatewayUnavailable):
                self._hosts.ask(self._note.minion)
        super()._executed(result)

    def _decide(self, why: str) -> None:
        if self.request.record.attempt >= MOST_ATTEMPTS:
            self._fail("interrupted", f"Not finished after {MOST_ATTEMPTS} attempts: {why}")
        else:
            self._move(State.NEW, status=f"{why}; trying again")
            gevent.sleep(driver.RETRY)

    def _refused(self, result: Mapping[str, Any]) -> None:
        problem = result.get("problem") or {}
        code = str(problem.get("code") or "command_failed")[:64]
        self._fail(code, str(result.get("error_status") or problem.get("message") or "no reason"))

    def _verify(self) -> None:
        self._move(State.COMPLETE, status="Completed successfully")
