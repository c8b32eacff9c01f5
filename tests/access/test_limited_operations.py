"""Every operation, as a caller with all permissions that is limited to one of two clusters.

A new route passes if it is below a cluster, is refused, or is public. One that serves limited
callers fails until `TwoClusters.fill` makes an object of it, or it is named here.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

import pytest
from django.test import Client

from calamari_rest.faces import all_endpoints
from calamari_rest.views.schema import openapi_document
from cthulhu.rpc_server.limits import LIMITS
from tests.fixtures.web.limited import THEIR_VALUE
from tests.fixtures.web.two_clusters import (
    IDLE_HOST,
    MARK,
    OURS,
    THEIRS,
    TwoClusters,
    call,
    fqdn,
    get,
)

from .operations import Operation, body_of, operations

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

NO_FSID = "00000000-0000-4000-8000-000000000000"
WITHOUT_OBJECTS = {
    *("", "connection_profile", "daemon_type", "docs", "event_count", "schema", "ui"),
    *("auth", "graphite", "preview", "stream"),  # which have tests of their own
    *("fleet", "fleet_finding", "fleet_incident", "report", "search", "work"),  # as these have
}
TAKEN_NAMES = {
    "PUT /api/v2/cluster_spec/{id}",
    "POST /api/v2/cluster_spec/{id}/plan",
    "POST /api/v2/cluster_spec/{id}/adopt",
}
"""These may name a new spec, so they must say that the name is taken."""
READS = ("GET", "OPTIONS")
EVERY_SERIES = "?format=json&from=-1h&query=*.*.*&target=*.*.*.*.*"


def leaks(reply: Any, *asked: Any) -> list[str]:
    """What it says of the other cluster, beyond repeating the question."""
    text = reply.content.decode(errors="replace") + str(reply.headers)
    for word in sorted(re.findall(r"[\w.-]+", str(asked)), key=len, reverse=True):
        if MARK in word or THEIRS in word:
            text = text.replace(word.removesuffix(".json"), "")
    found = re.finditer(f"{MARK}|{THEIRS}|{THEIR_VALUE:.0f}\\.0", text)
    return [text[max(0, each.start() - 40) : each.end() + 40] for each in found]


def askable() -> Iterator[Operation]:
    """Not the stream, which never ends, nor the end of the session."""
    for operation in operations():
        if str(operation) != "GET /api/v2/stream" and "logout" not in operation.words:
            yield operation


def ask(client: Client, operation: Operation, ids: dict[str, Any], fsid: str = OURS) -> Any:
    """With the objects in `ids` in its path and body; None if they do not fit."""
    named = ids.get(operation.words[0])
    first = "parent" if "parent" in operation.patterns else "id"
    url = operation.url(fsid=fsid, **({} if named is None else {first: named}))
    if url is None:
        return None
    body = body_of(operation, ids)
    query = EVERY_SERIES if not url.startswith("/api/") else ""
    reply = call(client, operation.method, url + query, body)
    reply.leaks = leaks(reply, url, "" if operation.method in READS else body)
    return reply


def is_without_scope(operation: Operation, reply: Any) -> bool:
    """No custom role has `read` where nothing can be read, in whichever cluster."""
    return operation.method == "OPTIONS" and b'"permission_denied"' in reply.content


def their_state(two: TwoClusters) -> Any:
    ids = two.ids[THEIRS]
    paths = [
        f"{name}/{ids[name]}" for name in ids if name not in ("alert", "metrics", "disk", "problem")
    ]
    paths += [f"metrics/board/{ids['metrics']}", f"server/{fqdn(IDLE_HOST)}", "cluster?fields=id"]
    paths += [f"cluster/{THEIRS}/{name}" for name in ("request", "host", "disk", "pool", "service")]
    changing = r"'(age|update_time|last_contact|clock_ahead|read_at)': [^,}]+"
    rows = {path: re.sub(changing, "", str(get(two.admin, path))) for path in paths}
    return rows, two.theirs.epoch, two.key_changes, len(two.manager.hosts.all())


def missing_like(ids: dict[str, Any]) -> dict[str, Any]:
    """Ids of the same form that nothing has."""
    return {
        name: value + 900
        if isinstance(value, int)
        else value.replace(THEIRS, NO_FSID).replace(MARK, "nobody")
        for name, value in ids.items()
    } | {"request": NO_FSID}


def test_the_operations_include_those_of_the_schema() -> None:
    documented = {
        # One route serves all commands of a resource
        f"{method.upper()} {re.sub('/command/[a-z_]+$', '/command/{command}', path)}"
        for path, item in openapi_document()["paths"].items()
        for method in item
    }
    assert len(documented) > 300
    assert documented <= set(map(str, operations()))


def test_an_endpoint_that_serves_limited_callers_has_a_limit_in_cthulhu() -> None:
    declared = {face.name for face in all_endpoints() if face.serves_limited}
    assert declared == LIMITS.keys() - {"cli", "async_command"}


@pytest.mark.parametrize("caller", ["member", "root_token"])
@pytest.mark.slow
@pytest.mark.smoke(cases="member")
@pytest.mark.blocking
def test_nothing_of_the_other_cluster_is_read_or_changed(
    two: TwoClusters, caller: str, request: pytest.FixtureRequest
) -> None:
    two.fill()
    client, stranger = request.getfixturevalue(caller), Client(raise_request_exception=False)
    theirs, before = two.ids[THEIRS], their_state(two)
    idle = theirs | {"host": IDLE_HOST, "server": fqdn(IDLE_HOST), "key": fqdn(IDLE_HOST)}
    unknown_cluster = call(two.admin, "GET", f"cluster/{NO_FSID}/osd").content.decode()
    two.jobs.clear()
    wrong: list[Any] = []
    for operation in askable():
        resource, named = operation.words[0], operation.patterns.keys() & {"id", "parent"}
        if "fsid" in operation.patterns:
            reply = ask(client, operation, theirs, THEIRS)
            said = reply.content.decode().replace(THEIRS, NO_FSID)
            if said != unknown_cluster and not is_without_scope(operation, reply):
                wrong.append(("not as for an unknown cluster", str(operation), reply.content))
            if resource not in theirs or resource == "metrics":
                continue
        # Their objects: in a global route, or below our own cluster
        for ids in (theirs, idle) if resource in ("host", "server", "key") else (theirs,):
            reply = ask(client, operation, ids)
            if reply is None:
                continue
            status = reply.status_code
            refused = status == 403 and b'"cluster_limited"' in reply.content
            if reply.leaks or status == 500:
                wrong.append(("leak", str(operation), status, reply.leaks))
            elif operation.method == "OPTIONS" or resource in WITHOUT_OBJECTS:
                continue
            elif resource not in theirs:
                if not refused and ask(stranger, operation, ids).status_code != status:
                    wrong.append(("not covered", str(operation), status))
            elif named and str(operation) not in TAKEN_NAMES:
                missing = ask(client, operation, missing_like(ids)).status_code
                if status not in (403, 404) or (status != missing and resource != "user"):
                    wrong.append(("not hidden", str(operation), status, missing, reply.content))
            elif operation.method not in READS and status < 400:
                wrong.append(("accepted", str(operation), status, reply.content))
    assert not wrong, "\n".join(map(str, wrong))
    assert their_state(two) == before
    assert not [job for job in two.jobs if MARK in job[0] and "rados_commands" not in job[1]]


@pytest.mark.slow
@pytest.mark.blocking
def test_the_own_cluster_reads_as_for_everybody(two: TwoClusters, member: Client) -> None:
    two.fill()
    ours, wrong, read = two.ids[OURS], [], 0
    for operation in askable():
        if operation.method not in READS or operation.words[0] == "user":
            continue
        ids = ours | {"pool": 1, "osd": 0}
        if "fsid" in operation.patterns:
            del ids["metrics"]
        if (reply := ask(member, operation, ids)) is None:
            continue
        if reply.leaks:
            wrong.append(("leak", str(operation), reply.leaks))
        if reply.status_code == 200:
            read += operation.method == "GET"
        elif "fsid" in operation.patterns or operation.words[0] in ours.keys() - {"role"}:
            expected = ask(two.admin, operation, ids).status_code
            if reply.status_code != expected and not is_without_scope(operation, reply):
                wrong.append((str(operation), reply.status_code, expected, reply.content))
    assert not wrong, "\n".join(map(str, wrong))
    assert read > 100


def test_changes_to_the_own_cluster_are_admitted_and_leave_the_other(
    two: TwoClusters, member: Client
) -> None:
    two.fill()
    before, refused, wrong = their_state(two), set(), []
    ids = two.ids[OURS] | {"pool": 2, "osd": 1}
    changes = [each for each in askable() if each.method not in READS and "/api/" in each.template]
    last = ("give_up", "release", "purge")
    for operation in sorted(changes, key=lambda it: (it.method == "DELETE", it.words[-1] in last)):
        if operation.words == ["cluster", "{id}"] or operation.words[-1] == "give_up":
            continue  # the comparison below lists the clusters
        if operation.words == ["cluster"] and operation.method == "DELETE":
            continue
        if (reply := ask(member, operation, ids)) is None:
            continue
        if reply.leaks or reply.status_code == 500:
            wrong.append((str(operation), reply.status_code, reply.leaks))
        if b'"cluster_limited"' in reply.content and operation.words[0] in (*ids, "{fsid}"):
            refused.add(f"{operation.words[0]} {operation.words[-1]}")
    assert not wrong, "\n".join(map(str, wrong))
    # The member has only one of its plan's clusters
    of_plans = {f"recovery_plan {it}" for it in ("{id}", "set_up", "drill", "switch", "failback")}
    assert refused == {"cluster cluster", "key key", "key {id}", "server debug_job", *of_plans}
    assert their_state(two)[:3] == before[:3]


def test_only_the_work_of_the_own_cluster_is_listed(two: TwoClusters, member: Client) -> None:
    for fsid in (OURS, THEIRS):
        two.do("POST", f"cluster/{fsid}/flag", {"flag": "noscrub", "expires_in": 3600})
    assert {row["fsid"] for row in get(two.admin, "work")} == {OURS, THEIRS}
    assert {row["fsid"] for row in get(member, "work")} == {OURS}
