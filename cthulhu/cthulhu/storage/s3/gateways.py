"""Whether a cluster has object storage, and queries to its gateway through the agent."""

from __future__ import annotations

import errno
from dataclasses import dataclass
from typing import Any

from ...cluster import agent_commands
from ...cluster.command_output import typed
from ...cluster.queries import QUERY_TIMEOUT
from ...cluster.view import ClusterView
from ...errors import AgentFailed, CalamariError, CommandRefused, Conflict

IN_USE_MAX_AGE = 300.0
ZONE_MAX_AGE = 60.0
_WITHOUT_USER = ("in-use", "gc read", "indexes")

ZonePool = tuple[str, str, str]
"""A pool's name, a role, and its placement target or `<target>/<storage class>`."""


class S3Unavailable(CalamariError):
    """No gateway answers, or the agent cannot use it."""

    status, code, title = 503, "s3_unavailable", "Object storage unavailable"


class NoGateway(Conflict):
    code, title = "no_gateway", "No object storage"


def has_gateway(view: ClusterView) -> bool:
    """True even if the gateway is down: it then leaves the service map, but its pools stay."""
    return bool(_own_pools(view))


def _own_pools(view: ClusterView) -> list[int]:
    return [it.id for it in view.osd_map.pools if it.name.endswith((".rgw.root", ".rgw.meta"))]


def zone_pools(view: ClusterView) -> list[ZonePool]:
    """Return the pools of the zone that the agent uses. It needs no RGW user."""

    def read() -> list[ZonePool]:
        return typed(view.ask([("calamari usage zone_pools", {})])[0], list[ZonePool])

    found: list[ZonePool] = view.cache("zone pools").get(None, read, ZONE_MAX_AGE).value
    return found


def require_gateway(view: ClusterView) -> None:
    if not has_gateway(view):
        raise NoGateway(f"{view.name} has no S3 gateway: deploy a service of the type rgw first")


@dataclass
class _LastUse:
    pools: list[int] | None = None
    """The gateway's own, when a query last worked with the agent's RGW user."""


def use_version(view: ClusterView) -> str:
    """Changes when the agent's RGW user is first used, and when it is deleted with its pools."""
    return f"{_own_pools(view)} {view.state(_LastUse).pools}"


def is_in_use(view: ClusterView) -> bool:
    """Whether the agent's RGW user exists. Unlike every other query, this does not create it."""
    if not has_gateway(view):
        return False
    # An outdated "yes" would create the user again, and an outdated "no" would hide buckets
    cache = view.cache("s3 in use", lambda: use_version(view))
    return bool(cache.get(None, lambda: ask(view, "in-use"), IN_USE_MAX_AGE).value)


def ask(view: ClusterView, words: str, timeout: float = QUERY_TIMEOUT, **arguments: Any) -> Any:
    """Raises S3Unavailable, MissingCap, and what `view.ask` raises."""
    try:
        # Not resumed: an earlier job may have read before the change that the caller has just made
        answer = agent_commands.ask(view, f"calamari s3 {words}", timeout, **arguments)
    except CommandRefused as error:
        if error.errno == errno.EINVAL and words.endswith(" ls"):
            raise AgentFailed(
                f"The agent cannot list object storage ({error.detail}): it may be older than "
                "this server (saltutil.sync_all updates it)"
            ) from error
        if error.status == 503:
            raise S3Unavailable(error.detail) from error
        raise
    if words not in _WITHOUT_USER:
        view.state(_LastUse).pools = _own_pools(view)
    return answer
