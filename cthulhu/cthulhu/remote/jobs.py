"""Jobs: runs a Salt function on a minion and waits for its return."""

from __future__ import annotations

import logging
import time
from collections import OrderedDict
from dataclasses import dataclass
from datetime import datetime
from typing import Any

import gevent
from gevent.event import AsyncResult

from ..errors import GatewayError, GatewayUnavailable
from .gateway import Gateway
from .response_times import ResponseTimes

log = logging.getLogger(__name__)

POLL = 3.0
"""Seconds between two polls of the job cache: the event bus can drop a return."""
MAX_KEPT = 200
"""The limit of unclaimed returns, and of abandoned jobs."""
LATE_RETURN_TTL = 10.0
"""Seconds for which a late return can still be used."""
LOST_FACTOR = 2.0
"""An abandoned job counts as lost after this multiple of its timeout."""


class NoAnswer(Exception):
    """The minion did not respond in time; the job may or may not have run."""


class JobFailed(Exception):
    """The function raised, or does not exist on that minion."""


class FunctionMissing(JobFailed):
    """That minion does not have the function: nothing was executed."""


@dataclass
class _Job:
    """A published job; `at` is in monotonic seconds."""

    jid: str
    minion_id: str
    at: float


class Jobs:
    """Delivers returns from the event bus to their callers. Slow agents get longer timeouts."""

    def __init__(self, gateway: Gateway) -> None:
        self._gateway = gateway
        self._waiting: dict[str, AsyncResult[dict[str, Any]]] = {}
        self._unclaimed: OrderedDict[str, tuple[dict[str, Any], float]] = OrderedDict()
        """Returns that nobody waited for, and when they arrived."""
        self._abandoned: OrderedDict[str, _Job] = OrderedDict()
        """Jobs whose callers gave up, and which may still be running."""
        self._times = ResponseTimes()
        self.timeout_for = self._times.timeout_for
        self._last_jid = 0

    def new_jid(self) -> str:
        """A unique job id in Salt's format."""
        self._last_jid = max(self._last_jid + 1, int(datetime.now().strftime("%Y%m%d%H%M%S%f")))
        jid = str(self._last_jid)
        self._times.begin(jid)
        return jid

    def on_return(self, jid: str, data: dict[str, Any]) -> None:
        self._times.end(jid, str(data.get("id", "")))
        waiting = self._waiting.get(jid)
        if waiting is not None:
            waiting.set(data)
            return
        self._unclaimed[jid] = data, time.monotonic()
        while len(self._unclaimed) > MAX_KEPT:
            self._unclaimed.popitem(last=False)

    def on_start(self, minion_id: str) -> None:
        """The minion has restarted, so its earlier jobs are lost."""
        for key in [key for key, job in self._abandoned.items() if job.minion_id == minion_id]:
            del self._abandoned[key]

    def wait(
        self,
        jid: str,
        minion_id: str,
        timeout: float,
        cache_first: bool = False,
        adaptive: bool = True,
    ) -> Any:
        """The function's return value. Raises NoAnswer after `timeout` seconds, or JobFailed.

        `cache_first`: check the job cache first, for jobs published before a restart.
        `adaptive`: extend the timeout for a slow agent.
        """
        if jid in self._unclaimed:
            return _value(self._unclaimed.pop(jid)[0])
        if cache_first:
            returned = self._cached(jid, minion_id)
            if returned is not None:
                return _value(returned)
        waiting = self._waiting.setdefault(jid, AsyncResult())
        began = time.monotonic()
        try:
            while True:
                limit = self.timeout_for(minion_id, timeout) if adaptive else timeout
                left = began + limit - time.monotonic()
                # Not `get`, which would mistake a caller's gevent.Timeout for its own.
                waiting.wait(timeout=max(0.0, min(left, POLL)))
                returned = waiting.value if waiting.ready() else self._cached(jid, minion_id)
                if returned is not None:
                    return _value(returned)
                if left <= POLL:
                    raise NoAnswer(f"{minion_id} did not return job {jid}")
        finally:
            self._waiting.pop(jid, None)

    def publish(
        self,
        minion_id: str,
        function: str,
        arguments: list[Any],
        keywords: dict[str, Any] | None = None,
    ) -> str:
        """Returns the jid to `wait` for. Raises GatewayUnavailable or GatewayError."""
        jid = self.new_jid()
        self._gateway.publish(minion_id, function, arguments, jid, keywords)
        return jid

    def run(
        self,
        minion_id: str,
        function: str,
        arguments: list[Any],
        keywords: dict[str, Any] | None = None,
        timeout: float = 30.0,
        *,
        adaptive: bool = True,
        resume: bool = False,
    ) -> Any:
        """Publish and wait, for functions that are safe to repeat.

        `resume` reuses an identical abandoned job that is still running or has just returned, so
        the result may be slightly older than this call. Raises NoAnswer, JobFailed,
        GatewayUnavailable or GatewayError.
        """
        key = repr((minion_id, function, arguments, keywords))
        job = self._resumed(key, timeout) if resume else None
        if job is None:
            jid = self.publish(minion_id, function, arguments, keywords)
            job = _Job(jid, minion_id, time.monotonic())
        try:
            return self.wait(job.jid, minion_id, timeout, adaptive=adaptive)
        except (NoAnswer, gevent.Timeout, gevent.GreenletExit):
            if resume:
                self._abandoned[key] = job
                while len(self._abandoned) > MAX_KEPT:
                    self._abandoned.popitem(last=False)
            raise

    def _resumed(self, key: str, timeout: float) -> _Job | None:
        job = self._abandoned.pop(key, None)
        if job is None:
            return None
        now = time.monotonic()
        if job.jid in self._unclaimed:
            return job if now - self._unclaimed[job.jid][1] <= LATE_RETURN_TTL else None
        is_lost = now - job.at > LOST_FACTOR * self.timeout_for(job.minion_id, timeout)
        return None if is_lost else job

    def still_runs(self, jid: str, minion_id: str, timeout: float) -> bool:
        """Whether the job is still running on the minion; no reply counts as yes."""
        try:
            return bool(
                self.run(minion_id, "saltutil.find_job", [jid], timeout=timeout, resume=True)
            )
        except (NoAnswer, JobFailed, GatewayUnavailable, GatewayError):
            return True

    def _cached(self, jid: str, minion_id: str) -> dict[str, Any] | None:
        try:
            return self._gateway.job(jid).get(minion_id)
        except (GatewayUnavailable, GatewayError) as error:
            log.info("Job cache for %s: %s", jid, error)
            return None


def _value(data: dict[str, Any]) -> Any:
    value = data.get("return")
    failed = data.get("success") is False or (data.get("retcode") or 0) != 0
    # A function that raised returns text. Salt also flags any dict with a false `result` as failed,
    # such as the reply of request_outcome for a request without a result.
    if failed and not isinstance(value, dict | list):
        text = str(value).strip().splitlines()[-1] if value else "the function failed"
        # Salt's messages for a missing function and a missing module.
        if text.endswith("is not available.") or "__virtual__ returned False" in text:
            raise FunctionMissing(text)
        raise JobFailed(text)
    return value
