"""What a server says of everything that it keeps: all reading calls of the API that need no id."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from calamari_demo.api_client import ApiClient

from .used_server import answered

PREFIX = "/api/v2/"
NOT_KEPT = (
    *("stream", "auth/login", "auth/logout", "info", "docs", "schema", "audit"),
    *("event_count", "metrics/forecast", "metrics/latest", "metrics/batch"),
    *("management_server", "load", "rbd_load", "quota_sampling", "checkup", "finding", "incident"),
    *("alert_evaluation", "fleet", "fleet_finding", "fleet_incident", "search", "report"),
    *("problem", "work"),
)
"""Endless, about this machine, longer with each call, or about the present hour."""
PAGED = ("event", "request", "health_history")
NAMES = (
    *("id", "fqdn", "name", "daemon_name", "service_name", "hostname", "key", "type"),
    *("path", "osd", "osd_id", "version"),
)
"""Members that tell the rows of a list apart, the first that they have."""
PASSING = frozenset(
    (
        *("why", "waiting", "message", "help", "which", "last_refresh"),
        *("conditions", "plan", "left", "mgr_module"),
        *("since", "started", "created", "measured_at", "stale", "verdict"),
    )
)
"""Of desired state and quotas: sentences for people; what follows from the code of the server that is
asked; and times that are stored as epoch seconds, and so are not moved to the present."""
WITH_PASSING = ("cluster_spec", "orchestrator", "quota")
Replies = dict[str, Any]


def all_replies(client: ApiClient, fsid: str) -> Replies:
    """By path, as `client` may see them; those that want a living cluster are left out."""
    paths: Mapping[str, Any] = answered(lambda: client.get("schema"))["paths"]
    found = {}
    for path in sorted(paths):
        short = path.removeprefix(PREFIX)
        general = short.removeprefix("cluster/{fsid}/")
        if "get" not in paths[path] or general in NOT_KEPT or "{" in general:
            continue
        if general != short and PREFIX + general in paths:  # one cluster's part of the same
            continue
        if general in PAGED:
            short += "?page_size=1000"
        reply = client.get(short.replace("{fsid}", fsid))
        if reply.status_code == 200 and reply.json() not in ([], {}, None):
            found[short] = lasting(reply.json()) if general in WITH_PASSING else reply.json()
    return found


def lasting(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: lasting(item) for key, item in value.items() if key not in PASSING}
    return [lasting(item) for item in value] if isinstance(value, list) else value


def common(one: Any, other: Any) -> Any:
    """What both say; what differs has to do with the moment at which they were asked."""
    if isinstance(one, dict) and isinstance(other, dict):
        pairs = {key: common(one[key], other[key]) for key in one.keys() & other.keys()}
        return {key: pairs[key] for key in one if pairs.get(key, ...) is not ...}
    if isinstance(one, list) and isinstance(other, list):
        if name := _name_of(one):
            later = {str(row.get(name)): row for row in other}
            return [common(row, later[str(row[name])]) for row in one if str(row[name]) in later]
        if len(one) != len(other):
            return ...
        pairs_of_list = [common(*pair) for pair in zip(one, other, strict=True)]
        return ... if ... in pairs_of_list else pairs_of_list
    return one if type(one) is type(other) and one == other else ...


def lost(then: Any, now: Any, place: str = "") -> Iterator[str]:
    """What was told then and is not told now, each in words that name it. More is always allowed."""
    if isinstance(then, dict) and isinstance(now, dict):
        for key, value in then.items():
            if key == "count" and "results" in then:
                continue  # new rows come
            if key in now:
                yield from lost(value, now[key], f"{place}.{key}" if place else key)
            else:
                yield f"{place}.{key} is gone; it was {value!r:.200}"
    elif isinstance(then, list) and isinstance(now, list):
        then, now = _with_ids(then), _with_ids(now)
        name = _name_of(then)
        known = {str(row[name]): row for row in now if name in row} if name else {}
        for number, value in enumerate(then):
            if name is None:
                if value not in now and all(any(lost(value, row)) for row in now):
                    yield f"{place} lacks {value!r:.200}"
            elif str(value[name]) in known:
                yield from lost(value, known[str(value[name])], f"{place}[{value[name]}]")
            else:
                yield f"{place} lacks {name} {value[name]} (row {number})"
    elif then != now or isinstance(then, bool) is not isinstance(now, bool):
        yield f"{place} is {now!r:.200} and was {then!r:.200}"


def _with_ids(rows: list[Any]) -> list[Any]:
    """A measure's name is unique only within its scope."""
    if all(isinstance(row, dict) and row.keys() >= {"scope", "name", "unit"} for row in rows):
        return [{"id": f"{row['scope']}.{row['name']}", **row} for row in rows]
    return rows


def _name_of(rows: list[Any]) -> str | None:
    for name in NAMES:
        if rows and all(isinstance(row, dict) and name in row for row in rows):
            values = [str(row[name]) for row in rows]
            if len(set(values)) == len(values):
                return name
    return None
