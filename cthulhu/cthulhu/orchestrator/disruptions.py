"""The daemons that the admission check must not count on, whatever the maps show.

    admitted ──its request ends──► interrupted ──a map shows it back, or GRACE is over──► counted

All of it is in the journal of requests, so a restart of cthulhu forgets nothing.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from ..availability.effects import resized_pools
from ..base.clock import now
from ..requests.plan import Plan
from ..requests.user_request import State, UserRequest

INTERRUPTING = ("stop", "restart", "reconfigure", "redeploy", "remove", "rotate_key")
"""Functions of `ceph_daemon` that end the daemon's process."""
ROLLING = "interrupt "
"""Prefix of the keys of the steps of upgrades and rolling restarts."""
GRACE = 45.0
"""Seconds within which Ceph notices a dead daemon: twice `osd_heartbeat_grace`, and longer than a
cancelled job may still start."""
NEVER = 1 << 32
BACK_AFTER, CHECKED = "back_after", "checked"
"""In `Plan.note`. The daemon is back once it is in a map after that epoch, or with None as soon as
the request has succeeded. A checked request is one that was not forced."""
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
    """The requests of all clusters that have ended within GRACE."""

    def __init__(self) -> None:
        self._ended: list[UserRequest] = []

    def on_end(self, request: UserRequest) -> None:
        if interrupted_by(request.plan):
            self._ended = [*filter(_is_recent, self._ended), request]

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


def _is_recent(request: UserRequest) -> bool:
    ended = request.record.completed_at
    return ended is not None and (now() - ended).total_seconds() < GRACE
