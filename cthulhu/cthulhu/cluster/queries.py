"""Live queries for what the maps do not hold, such as one PG, usage or the log."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from typing import Any

from ..errors import AgentFailed, ClusterUnavailable, CommandRefused, GatewayError, NoReply
from ..remote.jobs import FunctionMissing, JobFailed, Jobs, NoAnswer
from .replies import BadReply

Command = tuple[str, dict[str, Any]]
"""A mon command: its prefix and its arguments, as `ceph -h json` names them."""


QUERY_TIMEOUT = 20.0
OF_THE_MANAGER = (
    *("balancer", "config show", "crash", "device", "fs snap-schedule", "fs subvolume", "nfs"),
    *("orch", "osd df", "osd perf", "osd pool stats", "pg dump", "pg ls", "pg stat"),
)
"""The beginnings of commands that the monitors pass on. They wait while there is no manager."""
_UNUSABLE = re.compile(
    r"The reply to `(?P<command>[^`]+)` cannot be used: (its field `(?P<field>[^`]*)`|it) (?P<cause>.+)"
)
"""The message of BadReply, and of the agent's UnusableReply."""


class QueryClient:
    """Runs read-only functions on the minions of one cluster. Changes are UserRequests."""

    def __init__(
        self,
        fsid: str,
        name: str,
        jobs: Jobs,
        command_minion: Callable[[], str | None],
        last_error: Callable[[], str | None],
        require_connection: Callable[[], None] = lambda: None,
        require_manager: Callable[[], None] = lambda: None,
    ) -> None:
        """The last two raise ClusterUnavailable if they know why a query cannot succeed."""
        self._fsid = fsid
        self._name = name
        self._jobs = jobs
        self._command_minion = command_minion
        self._last_error = last_error
        self._require_connection = require_connection
        self._require_manager = require_manager

    def minion(self) -> str:
        """The minion to send commands to. Raises ClusterUnavailable."""
        minion_id = self._command_minion()
        if minion_id is None:
            self._require_connection()
            why = self._last_error()
            raise ClusterUnavailable(
                f"No mon host of cluster {self._name} is in contact" + (f" ({why})" if why else "")
            )
        return minion_id

    def call(
        self,
        function: str,
        *arguments: Any,
        timeout: float = QUERY_TIMEOUT,
        minion_id: str | None = None,
        resume: bool = True,
        **keywords: Any,
    ) -> Any:
        """Run a Salt function, such as `ceph.diagnose`, by default on the command minion.

        `resume` (see `Jobs.run`) is only for read-only functions. Raises ClusterUnavailable,
        NoReply, AgentFailed, GatewayUnavailable.
        """
        chosen = minion_id or self.minion()
        return call_minion(self._jobs, chosen, function, list(arguments), keywords, timeout, resume)

    def ask(
        self, commands: Sequence[Command], timeout: float = QUERY_TIMEOUT, resume: bool = True
    ) -> list[Any]:
        """One decoded result for each command.

        Raises CommandRefused at the first that fails, BadReply if one of the agent's own commands
        cannot use a reply, and what `call` raises.
        """
        if any(map(_is_for_the_manager, commands)):
            self._require_manager()
        listed = [list(command) for command in commands]
        answer = self.call(
            "ceph.rados_commands", self._fsid, self._name, listed, timeout=timeout, resume=resume
        )
        if not isinstance(answer, dict) or "error" not in answer:
            raise AgentFailed(f"The agent returned {answer!r:.200}")
        if answer["error"]:
            raise_if_unusable(str(answer.get("error_status")))
            raise CommandRefused(
                int(answer.get("error_code") or 0),
                str(answer.get("error_status") or "no reason"),
                results=answer.get("results") or [],
                output=answer.get("output"),
            )
        return list(answer.get("results") or [])


def raise_if_unusable(message: str) -> None:
    """Raise the BadReply that an error's text from another process describes, if it does."""
    if found := _UNUSABLE.search(message):
        raise BadReply(found["command"], found["field"] or "", found["cause"])


def _is_for_the_manager(command: Command) -> bool:
    prefix, arguments = command
    return arguments.get("__target__") == ["mgr"] or prefix.startswith(OF_THE_MANAGER)


def call_minion(
    jobs: Jobs,
    minion_id: str,
    function: str,
    arguments: list[Any],
    keywords: dict[str, Any] | None = None,
    timeout: float = QUERY_TIMEOUT,
    resume: bool = True,
) -> Any:
    """Run a function on one minion, with the errors of `QueryClient.call`. A caller is waiting, so
    slow agents get no extra time; a late reply serves the next call."""
    try:
        return jobs.run(
            minion_id, function, arguments, keywords, timeout, adaptive=False, resume=resume
        )
    except NoAnswer as error:
        raise NoReply(f"{minion_id} did not respond within {timeout:.0f} s") from error
    except FunctionMissing as error:
        raise AgentFailed(
            f"The agent on {minion_id} has no {function}: it is older than this server "
            "(saltutil.sync_all updates it)"
        ) from error
    except JobFailed as error:
        raise_if_unusable(str(error))
        raise AgentFailed(f"{minion_id}: {error}") from error
    except GatewayError as error:
        raise NoReply(f"Cannot query {minion_id}: {error}") from error
