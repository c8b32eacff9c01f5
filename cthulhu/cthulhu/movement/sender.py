"""Sender: a movement's commands, as one request after the other."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping

import gevent

from calamari_agent.protocol.movement import TOGETHER, UPMAPS

from ..cluster.crush import ONE
from ..cluster.monitor import ClusterMonitor
from ..cluster.queries import Command
from ..errors import CalamariError, Conflict
from ..requests.caller import Caller
from ..requests.collection import RequestCollection
from ..requests.plan import Plan
from ..requests.user_request import State, UserRequest
from .messages import Changes, Pairs
from .record import Record

RESOURCE = "movement"
VALID = 300.0
"""Seconds for which entries may be written; later, the OSDs may be fuller than was assumed."""
BATCH = 2000


class NotExecuted(CalamariError):
    """The request has failed or was cancelled."""


class Sender:
    """Each method returns when its request has ended, however long the cluster is silent: only then
    is it certain that no command arrives after a later one. Each raises NotExecuted."""

    def __init__(
        self, record: Record, requests: RequestCollection, cluster: Callable[[], ClusterMonitor]
    ) -> None:
        self._record, self._requests, self._cluster = record, requests, cluster

    def await_earlier(self) -> None:
        """Those from before a restart."""
        while self._under_way():
            gevent.sleep(0.1)

    def together(
        self, headline: str, commands: list[Command], osds: Mapping[int, str] = {}
    ) -> None:
        if commands:
            given = {"commands": commands, "osds": {str(osd): uuid for osd, uuid in osds.items()}}
            self._execute(headline, (TOGETHER, given), is_routine=False)

    def change(self, changes: Changes) -> None:
        pools = self._cluster().view.osd_map.pool_by_id
        rules = self._cluster().view.osd_map.rule_by_id
        if changes.rules.keys() - pools.keys() or {*changes.rules.values()} - rules.keys():
            raise Conflict("A pool or CRUSH rule of this movement has been deleted")
        commands: list[Command] = [
            # Ceph rounds down
            (
                "osd crush reweight",
                {"name": f"osd.{osd}", "weight": (weight + 0.5) / ONE if weight else 0.0},
            )
            for osd, weight in changes.crush_weights.items()
        ]
        for verb, is_in in (("osd in", True), ("osd out", False)):
            if ids := [str(osd) for osd, it in changes.reweights.items() if bool(it) == is_in]:
                commands.append((verb, {"ids": ids}))
        commands += [
            (
                "osd pool set",
                {"pool": pools[pool].name, "var": "crush_rule", "val": rules[rule].rule_name},
            )
            for pool, rule in changes.rules.items()
        ]
        uuids = self._record.uuids
        osds = {osd: uuids.get(osd, "") for osd in (*changes.crush_weights, *changes.reweights)}
        self.together("Changing weights and rules", commands, osds)

    def upmaps(self, verb: str, entries: Mapping[str, tuple[Pairs, Pairs]]) -> None:
        cluster, listed = self._cluster(), list(entries.items())
        for first in range(0, len(listed), BATCH):
            part = dict(listed[first : first + BATCH])
            until = max(time.time(), cluster.clock_of(cluster.command_minion() or "")) + VALID
            self._execute(
                f"{verb} {len(part)} PGs",
                (UPMAPS, {"entries": part, "until": until}),
                is_routine=True,
            )

    def _execute(self, what: str, command: Command, *, is_routine: bool) -> None:
        record = self._record
        plan = Plan(
            kind="osd_map",
            headline=f"{what} for the movement in {self._cluster().name}",
            commands=[command],
            about=[RESOURCE, record.id],
            is_routine=is_routine,
        )
        self._requests.submit(record.fsid, plan, Caller(user=record.user))
        (request,) = self._under_way()
        self.await_earlier()
        if request.state is not State.COMPLETE:
            raise NotExecuted(f"{what} has not worked: {request.record.error_message}")

    def _under_way(self) -> list[UserRequest]:
        about = [RESOURCE, self._record.id]
        return [it for it in self._requests.under_way(self._record.fsid) if it.plan.about == about]
