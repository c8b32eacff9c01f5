"""Runs the agent's own read-only commands (`calamari …`) for the storage features."""

from __future__ import annotations

import errno
import logging
from collections import defaultdict
from collections.abc import Callable, Iterable
from typing import Any, TypeVar

import gevent

from ..errors import CalamariError, CommandRefused, MissingCap
from .command_output import typed
from .queries import QUERY_TIMEOUT
from .view import ClusterView

log = logging.getLogger(__name__)

T = TypeVar("T")
GUARD_TIMEOUT = 15.0
"""A guard waits longer for sessions than a list does, because without them it refuses the change."""


def ask(
    view: ClusterView,
    command: str,
    timeout: float = QUERY_TIMEOUT,
    resume: bool = False,
    **arguments: Any,
) -> Any:
    """Raises MissingCap, and what `view.ask` raises.

    With `resume`, the result can be the late reply to an earlier call, which a guard must not use.
    """
    try:
        return view.asker.ask([(command, arguments)], timeout, resume=resume)[0]
    except CommandRefused as error:
        if error.errno != errno.EPERM:
            raise
        fix = error.output if isinstance(error.output, dict) and "cap" in error.output else {}
        errors = {name: [str(value)] for name, value in fix.items()}
        raise MissingCap(error.detail, errors=errors or None) from error


def sessions_of(
    view: ClusterView,
    command: str,
    daemon_type: str,
    daemons: Iterable[str],
    arguments: Callable[[list[str]], dict[str, Any]],
    parse: Callable[[str, dict[str, Any]], T],
    timeout: float,
) -> dict[str, list[T]]:
    """The sessions of each daemon that answers in time. All their hosts are asked at once.

    `arguments` gets the daemons of one host; `parse` gets a daemon and one of its sessions.
    """

    def of_host(minion: str, names: list[str]) -> dict[str, list[T]]:
        commands = [[command, {"fsid": view.fsid, **arguments(names)}]]
        call = "ceph.rados_commands", view.fsid, view.conf_name, commands
        try:
            # A guard must not get the reply to an earlier call.
            resume = timeout < GUARD_TIMEOUT
            reply = view.call(*call, minion_id=minion, timeout=timeout, resume=resume)
            if isinstance(reply, dict) and reply.get("results"):
                found = typed(reply["results"][0], dict[str, list[dict[str, Any]]])
                return {name: [parse(name, it) for it in found[name]] for name in found}
            log.info("%s on %s: %.300r", command, minion, reply)
        except CalamariError as error:
            log.info("%s on %s: %s", command, minion, error)
        return {}

    by_minion = defaultdict[str, list[str]](list)
    for name in daemons:
        fqdn = view.servers.fqdn_of_service(view.fsid, daemon_type, name)
        if minion := view.servers.minion_of(fqdn or ""):
            by_minion[minion].append(name)
    calls = [gevent.spawn(of_host, *host) for host in by_minion.items()]
    gevent.joinall(calls, timeout)
    return {name: found for call in calls for name, found in (call.value or {}).items()}
