"""Runs the agent's own read-only commands (`calamari …`) for the storage features."""

from __future__ import annotations

import errno
import logging
from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from typing import Any, TypeVar

import gevent
import msgspec

from ..errors import AgentFailed, CalamariError, CommandRefused, MissingCap, NeedsAgent
from .command_output import typed
from .queries import QUERY_TIMEOUT, Command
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


def tell(
    view: ClusterView,
    what: str,
    host: str | None,
    target: list[Any],
    commands: Sequence[Command],
    timeout: float = QUERY_TIMEOUT,
) -> list[Any]:
    """Ask one daemon over the cluster's connection, because its host has no agent that could use
    its admin socket. `what` is as for NeedsAgent.

    Raises NeedsAgent without a connection, MissingCap, and what `view.ask` raises.
    """
    if view.connection is None:
        raise NeedsAgent.of(what, host)
    try:
        return view.ask([(it, {**given, "__target__": target}) for it, given in commands], timeout)
    except CommandRefused as error:
        if error.errno != errno.EACCES:
            raise
        raise _or_agent(what, host, error).error() from error


@dataclass(frozen=True)
class Lack:
    """Why asking a daemon again will not help."""

    kind: type[MissingCap | NeedsAgent]
    message: str

    def error(self, field: str | None = None) -> CalamariError:
        return self.kind(self.message, field=field)


def _or_agent(what: str, host: str | None, refusal: CommandRefused) -> Lack:
    where = host or "the daemon's host"
    return Lack(MissingCap, f"{what} needs a cap, or an agent on {where}. {refusal.detail}")


def sessions_of(
    view: ClusterView,
    command: str,
    daemon_type: str,
    daemons: Iterable[str],
    arguments: Callable[[list[str]], dict[str, Any]],
    parse: Callable[[str, dict[str, Any]], T],
    timeout: float,
) -> tuple[dict[str, list[T]], Lack | None]:
    """The sessions of each daemon that answers in time, and what is lacking to ask others. All
    their hosts are asked at once; the connection stands in for a host without a working agent.

    `arguments` gets the daemons of one host; `parse` gets a daemon and one of its sessions.
    """
    lacks: list[Lack] = []

    def about(name: str) -> tuple[str, str | None]:
        host = view.servers.fqdn_of_service(view.fsid, daemon_type, name)
        return f"Listing the sessions of {daemon_type}.{name}", host

    def of_host(minion: str, names: list[str]) -> dict[str, list[T]]:
        resume = timeout < GUARD_TIMEOUT
        try:
            reply = ask_host(view, minion, command, timeout, resume, **arguments(names))
            found = typed(reply, dict[str, list[dict[str, Any]]])
            return {name: [parse(name, it) for it in found[name]] for name in found}
        except CalamariError as error:
            log.info("%s on %s: %s", command, minion, error)
            if isinstance(error, CommandRefused) and error.errno == errno.EPERM:
                lacks.append(_or_agent(*about(names[0]), error))
            return {}

    by_minion = defaultdict[str, list[str]](list)
    for name in daemons:
        what, host = about(name)
        minion = view.servers.minion_of(host or "")
        if view.connection and (not minion or view.servers.get(host or "").late):
            minion = view.connection.minion_id
        if minion:
            by_minion[minion].append(name)
        elif host:
            lacks.append(Lack(NeedsAgent, NeedsAgent.of(what, host).detail))
    calls = [gevent.spawn(of_host, *host) for host in by_minion.items()]
    gevent.joinall(calls, timeout)
    answered = {name: found for call in calls for name, found in (call.value or {}).items()}
    return answered, next(iter(lacks), None)
