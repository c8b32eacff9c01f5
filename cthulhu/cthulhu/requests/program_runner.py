"""ProgramRunner: drives a request that runs a program on a minion, possibly for hours."""

from __future__ import annotations

import logging
from typing import Any

from gevent.event import Event

from ..errors import GatewayError
from ..remote.jobs import JobFailed, NoAnswer
from . import driver
from .cancellable_runner import CancellableRunner
from .user_request import State

log = logging.getLogger(__name__)

POLL_INTERVAL = 15.0
"""Seconds between two polls, in addition to the minion's events."""
LAST_OUTPUT = 64 * 1024
"""Bytes at the end of the output that are kept in our journal."""


class ProgramRunner(CancellableRunner):
    """The request stays `submitted` while the program runs.

    The program starts at most once per attempt id and survives a restart of the minion. Its output
    stays on the host, except for the tail.
    """

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self._started = False
        self._wakeup = Event()

    def wake(self) -> None:
        """The program may have exited."""
        self._wakeup.set()

    def cancel(self) -> dict[str, Any]:
        changes = super().cancel()
        self._wakeup.set()
        return changes

    def _publish(self, jid: str) -> None:
        self._started = False
        tool, options = self.request.plan.commands[0]
        keywords: dict[str, Any] = {"request_key": self.request.key, "not_after": self._not_after()}
        if "output_secret" in options:
            keywords["encryption"] = {"secret": options["output_secret"]}
        self._gateway.publish(
            self._minion_id,
            "ceph.start_program",
            [self._cluster.fsid, tool, options["args"], options["limit"]],
            jid,
            keywords,
        )

    def _await_return(self) -> None:
        if self._is_being_cancelled:
            self._end()
        elif self._started:
            self._follow()
        else:
            self._await_start()

    def _resolve_unknown(self) -> None:
        cancelled = self._is_being_cancelled
        super()._resolve_unknown()
        if self.request.state is State.UNKNOWN and self._lost and not cancelled:
            self._wakeup.wait(POLL_INTERVAL)  # only a cancel can change anything

    def _returned(self, result: Any) -> None:
        started = isinstance(result, dict) and result.get("state") == "started"
        if not started or result.get("lost"):
            self._query_outcome()

    def _await_start(self) -> None:
        super()._await_return()
        if self.request.state is State.SUBMITTED:
            self._started = True
            self._release_slot()  # it may run for hours: free the slot
            self._set_status(self.request, f"Running on {self.request.record.minion_id}")

    def _follow(self) -> None:
        self._wakeup.wait(POLL_INTERVAL)
        self._wakeup.clear()
        if not self._is_being_cancelled:
            self._query_outcome()

    def _executed(self, result: Any) -> None:
        ended = _ending(result)
        if ended is not None:
            self._keep_output(result)
        if ended == "cancelled":
            self._cancelled("changes that the program has made are not rolled back")
        else:
            super()._executed(result)

    def _keep_output(self, result: dict[str, Any]) -> None:
        """Journal the exit status and, if possible, the tail of the output."""
        record = self.request.record
        total = int(result["results"][0].get("total") or 0)
        try:
            output = self._jobs.run(
                self._minion_id,
                "ceph.program_output",
                [self.request.key, max(0, total - LAST_OUTPUT), LAST_OUTPUT],
                timeout=driver.QUERY_TIMEOUT,
            )
        except (NoAnswer, JobFailed, GatewayError) as error:
            log.info("Cannot fetch the output of request %s: %s", self.request.id, error)
            output = {}
        names = ("offset", "text", "encrypted", "next", "total")
        kept = {name: output[name] for name in names if name in output}
        ending = {"status": result["results"][0].get("status"), **kept}
        record.progress = {**record.progress, "output": ending}
        self._commit(self.request, {"progress": record.progress})


def _ending(result: Any) -> str | None:
    """Why a program ended: "", `cancelled` or `time limit`; None if it did not run."""
    results = result.get("results") if isinstance(result, dict) else None
    return str(results[0].get("ended") or "") if results else None
