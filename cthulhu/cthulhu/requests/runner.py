"""Runner: drives one UserRequest of commands to the monitors through its states."""

from __future__ import annotations

import logging
from collections.abc import Mapping
from typing import Any

import gevent
from gevent.lock import Semaphore

from ..cluster.monitor import ClusterMonitor
from ..cluster.sync_objects import SyncType
from ..errors import CalamariError, GatewayError, NotReady
from ..remote.jobs import JobFailed, NoAnswer
from . import driver
from .detail import told_failure
from .expectations import all_hold
from .journalled_runner import JournalledRunner
from .kind import Done, Failed, Kind, Verdict, Waiting
from .query_expectations import all_told
from .user_request import TRANSITIONS, State, UserRequest

log = logging.getLogger(__name__)


class Runner(JournalledRunner):
    """Drives a request that is commands to the monitors, carried out by a minion of the cluster."""

    nobody = "Waiting for contact with a monitor's host"

    def __init__(
        self,
        request: UserRequest,
        kind: Kind,
        cluster: ClusterMonitor,
        turns: Semaphore,
        *arguments: Any,
    ) -> None:
        super().__init__(request, turns, *arguments)
        self._kind = kind
        self._cluster = cluster

    def _move(self, state: State, **changes: Any) -> None:
        if state is State.VERIFYING or not TRANSITIONS[state]:
            self._cluster.changes += 1
        super()._move(state, **changes)

    def _minion(self) -> str | None:
        return self._cluster.command_minion()

    def _wait_for_news(self) -> None:
        self._cluster.wait_for_change(driver.RETRY)

    def _clock_of(self, minion_id: str) -> float:
        return self._cluster.clock_of(minion_id)

    def _publish(self, jid: str) -> None:
        record = self.request.record
        self._gateway.publish(
            record.minion_id or "",
            "ceph.rados_commands",
            [self._cluster.fsid, self._cluster.view.conf_name, self.request.plan.commands],
            jid,
            {"request_key": self.request.key, "not_after": self._not_after()},
        )

    def _decide(self, why: str) -> None:
        """The map as it is now decides. A repeatable request whose effect is not there is carried
        out again; of any other we cannot tell."""
        plan = self.request.plan
        if plan.expect or plan.asks:
            try:
                if plan.expect:
                    self._cluster.refresh(SyncType.OSD_MAP)
                held = self._cluster.view.sync_objects.peek(SyncType.OSD_MAP)
                there = held is not None and all_hold(plan.expect, held.data)
                there = there and self._cluster_tells()
            except (NoAnswer, JobFailed, CalamariError) as error:
                self._doubt(
                    f"{why}; the cluster of now is needed to see whether it is done: {error}"
                )
                return
            if there:
                self._move(State.VERIFYING, status="The effect is there; checking")
                return
        if plan.repeatable:
            self._move(State.NEW, status=f"{why}; trying again")
            gevent.sleep(driver.RETRY)
        else:
            self._doubt(
                f"{why}; it may have been carried out in part. Look, then cancel this request"
            )

    def _cluster_tells(self) -> bool:
        """Whether that part of the effect is there which no map shows. Raises CalamariError."""
        view = self._cluster.view
        return all_told(self.request.plan.asks, lambda asked: view.ask(asked, driver.ASK_TIMEOUT))

    def _effect_is_there(self) -> bool:
        expect, asks = self.request.plan.expect, self.request.plan.asks
        if not expect and not asks:
            return False
        held = self._cluster.view.sync_objects.peek(SyncType.OSD_MAP)
        submitted = self.request.record.submitted_at
        # A map from before the request was sent proves nothing about it.
        if held is None or submitted is None or held.when <= submitted.timestamp():
            return False
        try:
            return all_hold(expect, held.data) and self._cluster_tells()
        except CalamariError as error:
            log.info("Request %s: the cluster does not tell: %s", self.request.id, error)
            return False

    def _refused(self, result: Mapping[str, Any]) -> None:
        why = str(result.get("error_status") or "the command failed")
        done = len(result.get("results") or [])
        self._fail("command_failed", told_failure(self.request.plan, done, why))

    def _verify(self) -> None:
        while self.request.state is State.VERIFYING:
            verdict = self._verdict(self._kind)
            if isinstance(verdict, Done):
                self._cluster.store_maps()
                remark = f" ({verdict.remark})" if verdict.remark else ""
                self._move(State.COMPLETE, status=f"Completed successfully{remark}")
            elif isinstance(verdict, Failed):
                self._fail("not_effective", verdict.message)
            else:
                self.request.reached(verdict.share)
                self._say(self.request, verdict.status)
                if verdict.wants is not None:
                    self._cluster.want(*verdict.wants, self.request.record.minion_id)
                self._cluster.wait_for_change(driver.RETRY)

    def _verdict(self, kind: Kind) -> Verdict:
        try:
            if kind.follows_osd_map and self.request.version_of(SyncType.OSD_MAP) is None:
                # The agent could not say which map contains the effect: the one of now does.
                version = self._cluster.refresh(SyncType.OSD_MAP)
                self._commit(self.request, self.request.wait_for(SyncType.OSD_MAP, version))
            if kind.looks_at is not None:
                self._cluster.refresh(kind.looks_at)
            return kind.verdict(self.request, self._cluster.view)
        except NotReady as missing:
            return Waiting(str(missing))
        except (NoAnswer, JobFailed, GatewayError) as error:
            return Waiting(f"Waiting for a map: {error}")
