"""CancellableRunner: drives a long-running request that can be stopped on its minion."""

from __future__ import annotations

from typing import Any

import gevent

from ..errors import GatewayError
from ..remote.jobs import JobFailed, NoAnswer
from . import driver
from .runner import Runner
from .user_request import State, cancellation

END_TIMEOUT = 20.0


class CancellableRunner(Runner):
    """A cancellation is journalled and retried until the minion confirms that it has stopped."""

    what = "program"
    """What is stopped, for status texts."""

    def cancel(self) -> dict[str, Any]:
        """Record the cancellation; returns the columns to commit."""
        record = self.request.record
        record.progress = {**record.progress, "cancel": True}
        record.status = f"Stopping the {self.what} on {record.minion_id}"
        return {"progress": record.progress, "status": record.status}

    @property
    def must_stop_on_minion(self) -> bool:
        """The first cancel goes to the minion; a second one abandons the request."""
        on_the_minion = self.request.state in (State.SUBMITTED, State.UNKNOWN)
        return on_the_minion and not self._is_being_cancelled

    @property
    def _is_being_cancelled(self) -> bool:
        return bool(self.request.record.progress.get("cancel"))

    def _resolve_unknown(self) -> None:
        if self._is_being_cancelled:
            self._end()
        else:
            super()._resolve_unknown()

    def _end(self) -> None:
        minion_id = self._minion_id
        try:
            answer = self._jobs.run(
                minion_id, "ceph.end_program", [self.request.key], timeout=END_TIMEOUT
            )
        except (NoAnswer, JobFailed, GatewayError) as error:
            self._set_unknown(
                f"Cancelled, but {minion_id} is not responding, so the {self.what} may still be "
                f"running ({error}). Cancel again to abandon it"
            )
            gevent.sleep(driver.RETRY)
            return
        state = answer.get("state") if isinstance(answer, dict) else None
        if state == "finished":
            self._executed(answer["result"])
        elif state == "forbidden":
            self._cancelled(f"the {self.what} was never started")
        elif state == "started" and answer.get("lost"):
            self._cancelled(self._interrupted_status())
        else:
            self._set_unknown(f"Stopping the {self.what} on {minion_id}; it has not exited yet")
            gevent.sleep(driver.RETRY)

    def _interrupted_status(self) -> str:
        """The status after an interruption."""
        return f"the {self.what} has been killed"

    def _cancelled(self, remark: str) -> None:
        self._move(State.CANCELLED, **cancellation(remark))
