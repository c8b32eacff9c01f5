"""Who is connected with which cephx user: the sessions of all monitors."""

from __future__ import annotations

from dataclasses import dataclass

import msgspec

from ...cluster.agent_commands import GUARD_TIMEOUT, Lack, sessions_of
from ...cluster.command_output import typed
from ...cluster.view import ClusterView
from ...errors import NotReady

COMMAND = "calamari cephx sessions"
MAX_AGE = 5.0
TIMEOUT = 5.0


class Session(msgspec.Struct, frozen=True, order=True):
    entity: str
    address: str
    host: str = ""
    name: str = ""
    """What the OSDs call this client, such as `client.4127`."""


@dataclass(frozen=True)
class Sessions:
    known: list[Session]
    silent: list[str]
    """The monitors whose sessions are not known."""
    lack: Lack | None = None


def users_by_address(view: ClusterView) -> dict[str, str]:
    """`10.0.0.5:0/3141592653` to `client.foo`. Never raises, and leaves out what is not known."""
    return {session.address: session.entity for session in recent(view).known}


def recent(view: ClusterView) -> Sessions:
    """At most a few seconds old."""
    cached: Sessions = view.cache(COMMAND).get(None, lambda: fetch(view, TIMEOUT), MAX_AGE).value
    return cached


def fetch(view: ClusterView, timeout: float = GUARD_TIMEOUT) -> Sessions:
    """Asks the hosts of all monitors at once: a client has a session with only one monitor."""
    try:
        monitors = [mon.name for mon in view.mon_map.mons]
    except NotReady:
        return Sessions([], ["*"])
    answered, lack = sessions_of(
        view,
        COMMAND,
        "mon",
        monitors,
        lambda names: {"monitors": names},
        lambda _, session: typed(session, Session),
        timeout,
    )
    return Sessions(
        sorted({session for found in answered.values() for session in found}),
        [name for name in monitors if name not in answered],
        lack,
    )
