"""Driver: the base class that moves a UserRequest through its states."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping
from typing import Any

import gevent

from ..errors import GatewayError, GatewayUnavailable
from ..remote.gateway import Gateway
from ..remote.jobs import Jobs
from .user_request import State, UserRequest

RETURN_TIMEOUT = 6.0
"""Seconds to wait for a return before querying the minion for the outcome."""
QUERY_TIMEOUT = 8.0
RETRY = 2.0

Commit = Callable[[UserRequest, dict[str, Any]], None]
"""Writes the changed columns to the journal and returns when they are on disk."""


class Driver(ABC):
    """`run` returns when the request is finished. One greenlet per unfinished request."""

    def __init__(
        self,
        request: UserRequest,
        gateway: Gateway,
        jobs: Jobs,
        commit: Commit,
        set_status: Callable[[UserRequest, str], None],
    ) -> None:
        self.request = request
        self._gateway = gateway
        self._jobs = jobs
        self._commit = commit
        self._set_status = set_status

    @abstractmethod
    def _steps(self) -> Mapping[State, Callable[[], None]]:
        """The handler of each non-final state."""

    def run(self) -> None:
        steps = self._steps()
        while not self.request.finished:
            try:
                steps[self.request.state]()
            except (GatewayUnavailable, GatewayError) as error:
                self._set_status(self.request, f"Waiting for salt-gateway: {error}")
                gevent.sleep(RETRY)

    @property
    def _minion_id(self) -> str:
        """The minion of the current attempt."""
        return self.request.record.minion_id or ""

    def _move(self, state: State, **changes: Any) -> None:
        self._commit(self.request, self.request.move(state, **changes))

    def _fail(self, code: str, message: str) -> None:
        self._move(
            State.FAILED, error_code=code, error_message=message, status=f"Failed ({message})"
        )

    def _set_unknown(self, why: str) -> None:
        """The outcome is unknown, which is neither success nor failure."""
        if self.request.state is State.UNKNOWN:
            self._set_status(self.request, why)
        else:
            self._move(State.UNKNOWN, status=why)
