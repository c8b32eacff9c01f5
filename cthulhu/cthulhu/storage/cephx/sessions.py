"""Who is connected with which cephx user: the sessions of all monitors."""

from __future__ import annotations

import logging
from collections import defaultdict
from dataclasses import dataclass

import gevent
import msgspec

from ...cluster.command_output import typed
from ...cluster.view import ClusterView
from ...errors import CalamariError, NotReady

log = logging.getLogger(__name__)

COMMAND = "calamari cephx sessions"
MAX_AGE = 5.0
TIMEOUT = 5.0
GUARD_TIMEOUT = 15.0
"""A guard waits longer, because "not known" refuses the change."""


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
    by_minion: defaultdict[str, list[str]] = defaultdict(list)
    for name in monitors:
        fqdn = view.servers.fqdn_of_service(view.fsid, "mon", name)
        if minion_id := view.servers.minion_of(fqdn or ""):
            by_minion[minion_id].append(name)
    calls = [gevent.spawn(_of_host, view, *host, timeout) for host in by_minion.items()]
    gevent.joinall(calls, timeout)
    answered = {name: found for call in calls for name, found in (call.value or {}).items()}
    return Sessions(
        sorted({session for found in answered.values() for session in found}),
        [name for name in monitors if name not in answered],
    )


def _of_host(
    view: ClusterView, minion_id: str, monitors: list[str], timeout: float
) -> dict[str, list[Session]]:
    commands = [[COMMAND, {"fsid": view.fsid, "monitors": monitors}]]
    call = ("ceph.rados_commands", view.fsid, view.conf_name, commands)
    try:
        # Without `resume`: a guard must not get the answer to an earlier question.
        reply = view.call(*call, minion_id=minion_id, timeout=timeout, resume=timeout <= TIMEOUT)
        if isinstance(reply, dict) and reply.get("results"):
            return typed(reply["results"][0], dict[str, list[Session]])
        log.info("Sessions on %s: %.300r", minion_id, reply)
    except CalamariError as error:
        log.info("Sessions on %s: %s", minion_id, error)
    return {}
