"""The daemons that the admission check must not count on, whatever the maps show.

    admitted ──its request ends──► interrupted ──a map shows it back, or GRACE is over──► counted

All of it is in the journal of requests, so a restart of cthulhu forgets nothing.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from ..availability.effects import effects_of, relevant, resized_pools
from ..base.clock import now
from ..cluster.manager_contact import stats_delay_at
from ..cluster.osd_map import OsdMap
from ..requests.plan import Plan
from ..requests.user_request import State, UserRequest

INTERRUPTING = ("stop", "restart", "reconfigure", "redeploy", "remove", "rotate_key")
"""Functions of `ceph_daemon` that end the daemon's process."""
ROLLING = "interrupt "
"""Prefix of the keys of the steps of upgrades and rolling restarts."""
GRACE = 45.0
"""Seconds within which Ceph notices a dead daemon: twice `osd_heartbeat_grace`, and longer than a
cancelled job may still start."""
READING_VALID_SECONDS = 5.0
"""A live state admits steps for this long. An older one only explains a refusal."""
MEMORY_SECONDS = stats_delay_at(60) + READING_VALID_SECONDS
"""For which an ended request is kept. A busy manager lets the OSDs report as rarely as every 60 s."""
NEVER = 1 << 32
BACK_AFTER, CHECKED = "back_after", "checked"
"""In `Plan.note`. The daemon is back once it is in a map after that epoch, or with None as soon as
the request has succeeded. A checked request is one that the cluster could still refuse."""
ACCEPTED = "accepted_risks"
"""In `Plan.note`: what the check lets pass when it is repeated."""


def interrupted_by(plan: Plan) -> str | None:
    """The name of the daemon that this plan stops, if only for a moment."""
    for command, given in plan.commands:
        function = command.removeprefix("ceph_daemon.")
        if function != command and function in INTERRUPTING:
            return str(given["name"])
        if function == "create" and is_rolling(plan):
            return f"{given['type']}.{given['id']}"
    return None


def is_rolling(plan: Plan) -> bool:
    return str(plan.note.get("step", "")).startswith(ROLLING)


def resizing_by(under_way: Iterable[UserRequest]) -> frozenset[str]:
    """Return the pools whose layout these requests have yet to change."""
    unsent = [request.plan for request in under_way if not request.results]
    return frozenset(resized_pools(command for plan in unsent for command in plan.commands))


class Disruptions:
    """The requests of all clusters that have ended within MEMORY_SECONDS."""

    def __init__(self) -> None:
        self._ended: list[UserRequest] = []

    def on_end(self, request: UserRequest) -> None:
        if interrupted_by(request.plan) or relevant(request.plan.commands):
            kept = [ended for ended in self._ended if _is_recent(ended, MEMORY_SECONDS)]
            self._ended = [*kept, request]

    def of(self, fsid: str, under_way: Iterable[UserRequest]) -> Mapping[str, int]:
        """Daemon name to the epoch after which a map must show it before it counts again."""
        found: dict[str, int] = {}
        for request in (*filter(_is_recent, self._ended), *under_way):
            name = interrupted_by(request.plan) if request.record.fsid == fsid else None
            epoch = request.plan.note.get(BACK_AFTER, NEVER)
            if request.state not in (State.COMPLETE, State.FAILED):
                epoch = NEVER  # the job of a cancelled one may still run
            if name and epoch is not None:
                found[name] = max(epoch, found.get(name, 0))
        return found

    def remapped(
        self,
        fsid: str,
        under_way: Iterable[UserRequest],
        osd_map: OsdMap | None,
        stats_delay: float,
    ) -> frozenset[str]:
        """Return the pools whose PGs may have a placement that their statistics do not show yet."""
        seconds = stats_delay + READING_VALID_SECONDS
        ended = [request for request in self._ended if _is_recent(request, seconds)]
        # Ceph changes the number of PGs for hours after the command
        unsent = [request for request in under_way if not request.results]
        commands = [
            command
            for request in (*ended, *unsent)
            if request.record.fsid == fsid
            for command in relevant(request.plan.commands)
        ]
        if not commands or osd_map is None:
            return frozenset()
        return frozenset(effects_of(osd_map, commands).remapped)


def _is_recent(request: UserRequest, seconds: float = GRACE) -> bool:
    ended = request.record.completed_at
    return ended is not None and (now() - ended).total_seconds() < seconds
