"""Asking a cluster now: for what its maps do not hold (one placement group, usage, its log)."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

from ..errors import AgentFailed, ClusterUnavailable, CommandRefused, GatewayError, NoReply
from ..remote.jobs import FunctionMissing, JobFailed, Jobs, NoAnswer

Command = tuple[str, dict[str, Any]]
"""A mon command: its prefix and its arguments, as `ceph -h json` names them."""


ASK_TIMEOUT = 20.0


class QueryClient:
    """Runs functions on the minions of one cluster that change nothing, and waits for the answer.

    What changes something is a UserRequest: an answer that got lost here is just asked again.
    """

    def __init__(
        self,
        fsid: str,
        name: str,
        jobs: Jobs,
        command_minion: Callable[[], str | None],
        last_error: Callable[[], str | None],
    ) -> None:
        self._fsid = fsid
        self._name = name
        self._jobs = jobs
        self._command_minion = command_minion
        self._last_error = last_error

    def minion(self) -> str:
        """The minion through which commands go now. Raises ClusterUnavailable."""
        minion_id = self._command_minion()
        if minion_id is None:
            why = self._last_error()
            raise ClusterUnavailable(
                f"No monitor's host of the cluster {self._name} is in contact"
                + (f" ({why})" if why else "")
            )
        return minion_id

    def call(
        self,
        function: str,
        *arguments: Any,
        timeout: float = ASK_TIMEOUT,
        minion_id: str | None = None,
        resume: bool = True,
        **keywords: Any,
    ) -> Any:
        """The return of a function of the minion's modules, such as `ceph.diagnose`.

        Without `minion_id` the host that commands go to is asked. `resume`: see `Jobs.run`; not for
        what may change something. Raises ClusterUnavailable,
        NoReply (not within `timeout` seconds), AgentFailed (it raised), GatewayUnavailable.
        """
        chosen = minion_id or self.minion()
        return ask_minion(self._jobs, chosen, function, list(arguments), keywords, timeout, resume)

    def ask(self, commands: Sequence[Command], timeout: float = ASK_TIMEOUT) -> list[Any]:
        """One decoded result for each command (`ceph.rados_commands`).

        Raises CommandRefused with the words of the monitor at the first that fails, and what
        `call` raises.
        """
        answer = self.call(
            "ceph.rados_commands",
            self._fsid,
            self._name,
            [list(command) for command in commands],
            timeout=timeout,
        )
        if not isinstance(answer, dict) or "error" not in answer:
            raise AgentFailed(f"The agent answered {answer!r:.200}")
        if answer["error"]:
            raise CommandRefused(
                int(answer.get("error_code") or 0),
                str(answer.get("error_status") or "no reason"),
                results=answer.get("results") or [],
                output=answer.get("output"),
            )
        return list(answer.get("results") or [])


def ask_minion(
    jobs: Jobs,
    minion_id: str,
    function: str,
    arguments: list[Any],
    keywords: dict[str, Any] | None = None,
    timeout: float = ASK_TIMEOUT,
    resume: bool = True,
) -> Any:
    """One function on one minion, with the errors of `QueryClient.call`. Somebody waits for the answer:
    a slow agent is not given longer, but what it answers later is there for the next question."""
    try:
        return jobs.run(
            minion_id, function, arguments, keywords, timeout, patient=False, resume=resume
        )
    except NoAnswer as error:
        raise NoReply(f"{minion_id} has not answered within {timeout:.0f} s") from error
    except FunctionMissing as error:
        raise AgentFailed(
            f"The agent on {minion_id} has no {function}: it is older than this server "
            "(saltutil.sync_all brings it up to date)"
        ) from error
    except JobFailed as error:
        raise AgentFailed(f"{minion_id}: {error}") from error
    except GatewayError as error:
        raise NoReply(f"{minion_id} cannot be asked: {error}") from error
