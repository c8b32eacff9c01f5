"""Runs the agent's own read-only commands (`calamari …`) for the storage features."""

from __future__ import annotations

import errno
import logging
from collections import defaultdict
from collections.abc import Callable, Iterable
from typing import Any, TypeVar

import gevent
import msgspec

from ..errors import AgentFailed, CalamariError, CommandRefused, MissingCap
from .command_output import typed
from .queries import QUERY_TIMEOUT
from .view import ClusterView

log = logging.getLogger(__name__)

T = TypeVar("T")
GUARD_TIMEOUT = 15.0
"""A guard waits longer for sessions than a list does, because without them it refuses the change."""


class _Reply(msgspec.Struct):
    error: bool = False
    error_code: int = 0
    error_status: str = ""
    results: list[Any] = []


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


def ask_host(
    view: ClusterView, minion: str, command: str, timeout: float, resume: bool, **arguments: Any
) -> Any:
    """As `ask`, on this host instead of any monitor's. Raises what `view.ask` raises."""
    commands = [[command, {"fsid": view.fsid, **arguments}]]
    call = "ceph.rados_commands", view.fsid, view.conf_name, commands
    reply = typed(view.call(*call, minion_id=minion, timeout=timeout, resume=resume), _Reply)
    if reply.error:
        raise CommandRefused(reply.error_code, reply.error_status)
    if not reply.results:
        raise AgentFailed(f"{minion} returned no result")
    return reply.results[0]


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
        resume = timeout < GUARD_TIMEOUT
        try:
            reply = ask_host(view, minion, command, timeout, resume, **arguments(names))
            found = typed(reply, dict[str, list[dict[str, Any]]])
            return {name: [parse(name, it) for it in found[name]] for name in found}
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
