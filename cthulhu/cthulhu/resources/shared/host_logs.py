"""What a host's minion reads for the API: log files, journals of cephadm's daemons, and grains."""

from __future__ import annotations

from typing import Any

from calamari_api.resources.log import Lines
from cthulhu.cluster.log_queries import line_count
from cthulhu.cluster.queries import call_minion
from cthulhu.errors import AgentFailed, NeedsAgent, NotFound
from cthulhu.manager import Manager

TIMEOUT, GRAINS_TIMEOUT = 10.0, 15.0


def list_logs(manager: Manager, fqdn: str) -> list[str]:
    """Paths under the host's log directory, sorted. Raises NotFound, NeedsAgent, or a 503."""
    found = _call_agent(manager, fqdn, "log_tail.list_logs")
    if found is None:
        return []
    if not isinstance(found, list):
        raise AgentFailed(f"{fqdn} returned {found!r:.200}")
    return [str(path) for path in found]


def tail(manager: Manager, fqdn: str, path: str, query: dict[str, list[str]]) -> Lines:
    """The last `?lines=40` of one of these files."""
    found = _call_agent(manager, fqdn, "log_tail.tail", path, line_count(query))
    if found is None:
        raise NotFound(f"There is no log {path} on {fqdn}")
    if not isinstance(found, dict) or "lines" not in found:
        raise AgentFailed(f"{fqdn} returned {found!r:.200}")
    return Lines(str(found["lines"]))


def grains(manager: Manager, fqdn: str) -> dict[str, Any]:
    found = _call_agent(manager, fqdn, "grains.items", timeout=GRAINS_TIMEOUT)
    if not isinstance(found, dict):
        raise AgentFailed(f"{fqdn} answered {found!r:.200}")
    return found


def _call_agent(
    manager: Manager, fqdn: str, function: str, *arguments: object, timeout: float = TIMEOUT
) -> object:
    minion_id = manager.servers.get(fqdn).minion_id
    if minion_id is None:
        what = "Reading Salt's grains" if function == "grains.items" else "Reading log files"
        raise NeedsAgent.of(what, fqdn)
    return call_minion(manager.jobs, minion_id, function, list(arguments), None, timeout)
