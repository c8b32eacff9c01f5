"""SaltRunner: drives a request that is one Salt function on one minion.

The minion does not journal it, so it is published only once. If its return is lost, it stays
`unknown` until it is cancelled.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

import gevent

from ..errors import GatewayError, GatewayUnavailable
from ..remote.jobs import JobFailed, NoAnswer
from . import driver
from .driver import Driver
from .user_request import State

KIND = "salt"
"""`plan.commands` holds the one function with `{"arg": [...]}`, `plan.note["minion"]` the host."""


class SaltRunner(Driver):
    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self._cache_first = self.request.state is not State.NEW

    def _steps(self) -> Mapping[State, Callable[[], None]]:
        return {
            State.NEW: self._submit,
            State.SUBMITTED: self._await_return,
            State.UNKNOWN: self._await_return,
            State.VERIFYING: self._complete,
        }

    def _submit(self) -> None:
        if self._gateway.error is not None:
            raise GatewayUnavailable(self._gateway.error)
        minion_id = str(self.request.plan.note["minion"])
        jid = self._jobs.new_jid()
        attempt = self.request.record.attempt + 1
        self._move(State.SUBMITTED, jid=jid, minion_id=minion_id, attempt=attempt, status="Running")
        function, given = self.request.plan.commands[0]
        try:
            self._gateway.publish(minion_id, function, list(given.get("arg", [])), jid)
        except GatewayError as refused:
            self._fail("agent_error", str(refused))

    def _await_return(self) -> None:
        jid, minion_id = self.request.record.jid or "", self._minion_id
        try:
            result = self._jobs.wait(jid, minion_id, driver.RETURN_TIMEOUT, self._cache_first)
        except NoAnswer:
            self._cache_first = True
            self._query_outcome(minion_id)
        except JobFailed as error:
            self._settle()
            self._fail("agent_error", f"{minion_id}: {error}")
        else:
            self._settle()
            progress = {"results": [result], "versions": {}}
            self._move(State.VERIFYING, progress=progress, status="Executed")

    def _settle(self) -> None:
        """The outcome is no longer unknown."""
        if self.request.state is State.UNKNOWN:
            self._move(State.SUBMITTED, status="Running")

    def _query_outcome(self, minion_id: str) -> None:
        try:
            running = self._jobs.run(
                minion_id,
                "saltutil.find_job",
                [self.request.record.jid],
                timeout=driver.QUERY_TIMEOUT,
            )
        except (NoAnswer, JobFailed) as error:
            self._set_unknown(f"Cannot get the job's state from {minion_id}: {error}")
            return
        if running:
            self._settle()
        else:
            self._set_unknown(
                f"The job is not running on {minion_id} and has not returned. Cancel this request"
            )

    def _set_unknown(self, why: str) -> None:
        already = self.request.state is State.UNKNOWN
        super()._set_unknown(why)
        if already:
            gevent.sleep(driver.RETRY)

    def _complete(self) -> None:
        self._move(State.COMPLETE, status="Completed successfully")
