"""Sender: a movement's commands, as one request after the other."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Mapping
from contextlib import suppress

import gevent

from calamari_agent.protocol.movement import TOGETHER, UPMAPS
from calamari_api.risks import Risk

from ..availability.change import Change
from ..availability.guard import ChangeGuard
from ..cluster.crush import ONE
from ..cluster.monitor import ClusterMonitor
from ..cluster.osd_map import OsdMap
from ..cluster.queries import Command
from ..cluster.view import ClusterView
from ..errors import CalamariError, Conflict
from ..requests.caller import Caller
from ..requests.collection import RequestCollection
from ..requests.plan import Plan
from ..requests.user_request import State, UserRequest
from ..work.claims import HeldByWork
from .messages import Changes, Pairs
from .record import Record

RESOURCE = "movement"
VALID = 300.0
"""Seconds for which entries may be written; later, the OSDs may be fuller than was assumed."""
BATCH = 2000


class NotExecuted(CalamariError):
    """The request has failed or was cancelled."""


def commands_of(osd_map: OsdMap, changes: Changes) -> list[Command]:
    """Return the commands that make the changes. Raises Conflict."""
    pools = osd_map.pool_by_id
    rules = osd_map.rule_by_id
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
    return commands


def risks_of_goal(
    guard: ChangeGuard, view: ClusterView, wanted: Changes, before: Changes | None = None
) -> list[Risk]:
    """Return what the guard finds in all changes of a movement together. Raises Conflict.

    They are compared with the values `before` the movement, because a step may only take back what
    an earlier one has added, as when a new host takes the place of an old one."""
    osd_map, before = view.osd_map, before or Changes()

    def of_present_osds(values: dict[int, int], keys: Collection[int]) -> dict[int, int]:
        return {osd: it for osd, it in values.items() if osd in keys and osd in osd_map.osd_by_id}

    def commands(values: Changes) -> list[Command]:
        weights = of_present_osds(values.crush_weights, wanted.crush_weights)
        reweights = of_present_osds(values.reweights, wanted.reweights)
        return commands_of(osd_map, Changes(weights, reweights, values.rules))

    return guard.judge(Change(view, commands(wanted), earlier=commands(before)))


class Sender:
    """Each method returns when its request has ended, however long the cluster is silent: only then
    is it certain that no command arrives after a later one. Each raises NotExecuted."""

    def __init__(
        self,
        record: Record,
        requests: RequestCollection,
        guard: ChangeGuard,
        cluster: Callable[[], ClusterMonitor],
    ) -> None:
        self._record = record
        self._requests = requests
        self._guard = guard
        self._cluster = cluster

    def await_earlier(self) -> None:
        """Those from before a restart."""
        while self._under_way():
            gevent.sleep(0.1)

    def absent_osds(self) -> set[int]:
        claims = self._guard.work.claims(self._record.fsid)
        return claims.absent_osds(self._cluster().view.osd_map)

    def remaining_risks(self) -> list[Risk]:
        """Return the risks of the goal, as the cluster is now, that nobody has accepted."""
        with suppress(Conflict):  # `change` reports it
            return self._record.given.override.remaining(self._judged())
        return []

    def why_not_now(self, changes: Changes) -> str:
        """Return which grant the changes could break: not every PG can be pinned."""
        with suppress(Conflict):  # `change` reports it
            view = self._cluster().view
            risks = self._guard.risks(view, commands_of(view.osd_map, changes))
            return ". ".join(risk.detail for risk in risks)
        return ""

    def _judged(self) -> list[Risk]:
        record = self._record
        return risks_of_goal(self._guard, self._cluster().view, record.wanted, record.before)

    def change(self, changes: Changes) -> None:
        """Change weights and rules. Raises HeldByWork before anything is sent, and Conflict."""
        commands = commands_of(self._cluster().view.osd_map, changes)
        uuids = self._record.uuids
        osds = {
            str(osd): uuids.get(osd, "") for osd in (*changes.crush_weights, *changes.reweights)
        }
        command = TOGETHER, {"commands": commands, "osds": osds}
        plan = self._plan("Changing weights and rules", command, is_routine=False)
        # Without an override, any risk that is left makes the step wait
        remaining = self._record.given.override.remaining(self._judged())
        work_id = self._record.holder.work
        with self._guard.admitting(self._cluster().view, plan, work_id=work_id, together=remaining):
            request = self._submit(plan)
        self._await(request)

    def upmaps(
        self, verb: str, entries: Mapping[str, tuple[Pairs, Pairs]], absent: set[int] | None = None
    ) -> None:
        """Write upmaps. Raises HeldByWork if more OSDs may go down than the `absent` of their plan."""
        cluster, listed = self._cluster(), list(entries.items())
        for first in range(0, len(listed), BATCH):
            part = dict(listed[first : first + BATCH])
            until = max(time.time(), cluster.clock_of(cluster.command_minion() or "")) + VALID
            command = UPMAPS, {"entries": part, "until": until}
            with self._guard.work.lock(self._record.fsid):
                if absent is not None and self.absent_osds() - absent:
                    raise HeldByWork("Another host has been reserved")
                request = self._submit(
                    self._plan(f"{verb} {len(part)} PGs", command, is_routine=True)
                )
            self._await(request)

    def _plan(self, what: str, command: Command, *, is_routine: bool) -> Plan:
        return Plan(
            kind="osd_map",
            headline=f"{what} for the movement in {self._cluster().name}",
            commands=[command],
            about=[RESOURCE, self._record.id],
            is_routine=is_routine,
        )

    def _submit(self, plan: Plan) -> UserRequest:
        self._requests.submit(self._record.fsid, plan, Caller(user=self._record.user))
        (request,) = self._under_way()
        return request

    def _await(self, request: UserRequest) -> None:
        self.await_earlier()
        if request.state is not State.COMPLETE:
            raise NotExecuted(
                f"{request.plan.headline} has not worked: {request.record.error_message}"
            )

    def _under_way(self) -> list[UserRequest]:
        about = [RESOURCE, self._record.id]
        return [it for it in self._requests.under_way(self._record.fsid) if it.plan.about == about]
