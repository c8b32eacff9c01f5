"""Fetcher: brings a cluster's maps from the agents, one question at a time to each."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable
from typing import Any

import gevent
from gevent.event import AsyncResult

from ..backoff import backoff
from ..errors import GatewayError, GatewayUnavailable
from ..remote.jobs import FunctionMissing, JobFailed, Jobs, NoAnswer
from .sync_objects import SyncType, Version

log = logging.getLogger(__name__)

LEAST = 20.0
"""Seconds after which an agent's answer is late, unless it is known to need longer."""
LOOK = 1.0
"""Seconds between two looks whether it has come after all."""
LONGEST = 600.0
"""Seconds after which a job is given up of which the agent says nothing at all."""
FIRST_PAUSE, LONGEST_PAUSE = 5.0, 60.0
"""Seconds until an agent that had not given a map is asked for it again."""

ERRORS = (NoAnswer, JobFailed, GatewayUnavailable, GatewayError)

Take = Callable[[str, SyncType, dict[str, Any], float], Version]
"""Keep what a minion sent when it was asked at that time (epoch seconds), and say which version
of the map there is now. Raises JobFailed when it is of no use."""


class _Lane:
    """What one agent is asked for.

    `late`: it works on its answer for longer than it should; who waits for it has been told.
    `stuck`: nor does that end soon, so that others may be asked for the same.
    """

    def __init__(self) -> None:
        self.wanted: dict[SyncType, AsyncResult[Version]] = {}
        self.asked: dict[SyncType, AsyncResult[Version]] = {}
        self.works = False
        self.late = False
        self.stuck = False
        self.pauses: dict[SyncType, tuple[float, int]] = {}
        """Maps that it did not give: when to try again, and the failures in a row."""


class Fetcher:
    """All that is wanted of an agent while it works on an answer is its next question.

    What it works on it is never asked again: the answer is taken whenever it comes, also after
    nobody waits for it any more.
    """

    def __init__(self, fsid: str, name: str, jobs: Jobs, take: Take) -> None:
        self._fsid = fsid
        self._name = name
        self._jobs = jobs
        self._take = take
        self._lanes: dict[str, _Lane] = {}
        self._closed = False

    def close(self) -> None:
        """Nothing more is asked, and an answer that still comes is dropped."""
        self._closed = True

    def _require_open(self) -> None:
        if self._closed:
            raise JobFailed("the cluster has been forgotten")

    def is_under_way(self, sync_type: SyncType) -> bool:
        """Whether an agent is being asked for it, or will be next."""
        return any(
            sync_type in lane.wanted or sync_type in lane.asked
            for lane in self._lanes.values()
            if not lane.stuck
        )

    def is_late(self, minion_id: str) -> bool:
        """Whether that agent is busy for longer than it should be."""
        lane = self._lanes.get(minion_id)
        return lane is not None and lane.late

    def rests(self, minion_id: str, sync_type: SyncType) -> bool:
        """Whether that agent just failed to give this map."""
        lane = self._lanes.get(minion_id)
        return lane is not None and time.monotonic() < lane.pauses.get(sync_type, (0.0, 0))[0]

    def order(self, sync_type: SyncType, minion_id: str) -> AsyncResult[Version]:
        """Have the agent asked for this map from now on; the version that it had then, or one of ERRORS."""
        lane = self._lanes.setdefault(minion_id, _Lane())
        if lane.late:
            refused: AsyncResult[Version] = AsyncResult()
            refused.set_exception(NoAnswer(f"{minion_id} is still busy with an earlier question"))
            return refused
        order = lane.wanted.setdefault(sync_type, AsyncResult())
        if not lane.works:
            lane.works = True
            gevent.spawn(self._work, minion_id, lane)
        return order

    def _work(self, minion_id: str, lane: _Lane) -> None:
        try:
            while lane.wanted:
                lane.asked, lane.wanted = lane.wanted, {}
                try:
                    self._ask(minion_id, lane)
                except ERRORS as error:
                    self._refuse(lane, error)
                finally:
                    lane.asked, lane.late, lane.stuck = {}, False, False
        finally:
            lane.works = False

    def _refuse(self, lane: _Lane, error: Exception) -> None:
        """Tell those who wait that it cannot be had now."""
        for sync_type, order in [*lane.asked.items(), *lane.wanted.items()]:
            if not order.ready():
                self._fail(lane, sync_type, order, error)
        lane.wanted = {}

    def _fail(
        self, lane: _Lane, sync_type: SyncType, order: AsyncResult[Version], error: Exception
    ) -> None:
        failures = lane.pauses.get(sync_type, (0.0, 0))[1] + 1
        pause = backoff(failures, FIRST_PAUSE, LONGEST_PAUSE)
        lane.pauses[sync_type] = time.monotonic() + pause, failures
        order.set_exception(error)

    def _ask(self, minion_id: str, lane: _Lane) -> None:
        """Raises one of ERRORS when nothing of what is asked for can be had."""
        asked = time.time()
        kinds = [str(sync_type) for sync_type in lane.asked]
        try:
            reply = self._answer(minion_id, lane, "ceph.get_cluster_objects", [self._name, kinds])
        except FunctionMissing:
            # An agent of before this function. It is brought up to date soon.
            for sync_type in list(lane.asked):
                asked = time.time()
                words = [self._name, str(sync_type), None, True]
                try:
                    wire = self._answer(minion_id, lane, "ceph.get_cluster_object", words)
                except JobFailed as error:
                    wire = {"failed": {sync_type: str(error)}}
                else:
                    wire = {"objects": {sync_type: wire}}
                self._settle(minion_id, lane, wire, asked)
            return
        self._settle(minion_id, lane, reply, asked)

    def _settle(self, minion_id: str, lane: _Lane, reply: dict[str, Any], asked: float) -> None:
        for name, wire in (reply.get("objects") or {}).items():
            sync_type = SyncType(name)
            order = lane.asked[sync_type]
            try:
                version = self._take(minion_id, sync_type, wire, asked)
            except JobFailed as error:
                self._fail(lane, sync_type, order, error)
            else:
                lane.pauses.pop(sync_type, None)
                order.set(version)
        for name, words in (reply.get("failed") or {}).items():
            sync_type = SyncType(name)
            self._fail(lane, sync_type, lane.asked[sync_type], JobFailed(str(words)))

    def _answer(
        self, minion_id: str, lane: _Lane, function: str, arguments: list[Any]
    ) -> dict[str, Any]:
        """Waits for as long as the agent works on it. Raises one of ERRORS."""
        self._require_open()
        jid = self._jobs.publish(minion_id, function, arguments)
        began = time.monotonic()
        patience = self._jobs.patience(minion_id, LEAST)
        doubt: gevent.Greenlet[..., bool] | None = None
        while True:
            try:
                reply = self._jobs.wait(jid, minion_id, LOOK if doubt else patience)
                break
            except NoAnswer as error:
                self._require_open()
                if doubt is None:
                    lane.late = True
                    self._refuse(lane, error)
                    log.info(
                        "%s: %s is late with its %s", self._name, minion_id, ", ".join(lane.asked)
                    )
                    doubt = gevent.spawn(self._jobs.still_runs, jid, minion_id, patience)
                elif doubt.ready():
                    if not doubt.value:
                        # It may have come to its end just now.
                        reply = self._jobs.wait(jid, minion_id, 0.0, True, patient=False)
                        break
                    if time.monotonic() - began > LONGEST:
                        raise
                    lane.stuck, doubt, patience = True, None, 2 * patience
        self._require_open()
        if not isinstance(reply, dict) or reply.get("fsid") != self._fsid:
            raise JobFailed(f"{minion_id} answered {reply!r:.200}")
        return reply
