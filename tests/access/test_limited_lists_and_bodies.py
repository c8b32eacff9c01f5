"""Lists count only the caller's clusters, and a body cannot name another's."""

from __future__ import annotations

from typing import Any

import pytest
from django.contrib.auth.models import User
from django.test import Client

from cthulhu.errors import Invalid
from cthulhu.events.event import Severity
from cthulhu.resource import Caller
from cthulhu.rpc_server.service_calls import ServiceCalls
from tests.fixtures.web.limited import member_of, token_of
from tests.fixtures.web.two_clusters import (
    IDLE_HOST,
    MARK,
    OUR_HOST,
    OURS,
    SHARED_HOST,
    THEIR_HOST,
    THEIRS,
    TwoClusters,
    call,
    fqdn,
    get,
)

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

LISTS = ("cluster", "request", "event", "alert", "alert_rule", "alert_mute", "cluster_spec")
LISTS += ("orchestrator", "host", "server", "key", "disk", "notification_target", "metrics/board")
LISTS += ("connection",)


def refusal(client: Client, method: str, path: str, body: Any = None) -> tuple[int, str | None]:
    reply = call(client, method, path, body)
    return reply.status_code, reply.json().get("field")


def test_pages_and_counts_are_those_of_the_own_clusters(two: TwoClusters, member: Client) -> None:
    two.fill()
    nobody, both = member_of(name="nobody"), member_of(OURS, THEIRS, name="both")
    for name in LISTS:
        rows = get(member, f"{name}?page_size=1000")["results"]
        counts = [get(each, f"{name}?page_size=1")["count"] for each in (nobody, member, both)]
        assert counts[0] == 0 < counts[1] == len(rows) < counts[2], name
    events = get(member, "event?page_size=1000")["results"]
    assert f"{OUR_HOST} is hot" in [row["message"] for row in events]
    assert get(member, "event_count")["total"] == len(events)
    for search in (
        f"event?message__contains={MARK}&",
        f"request?fsid={THEIRS}&",
        "key?status=pre&",
    ):
        assert get(member, f"{search}limit=5")["count"] == 0
    assert get(member, f"event_count?fqdn={fqdn(THEIR_HOST)}")["total"] == 0

    two.do("DELETE", f"cluster/{OURS}")
    assert get(member, "cluster") == []
    assert get(member, "user/me")["clusters"] == [OURS]


def test_anothers_host_of_the_same_name_stays_hidden(two: TwoClusters, member: Client) -> None:
    servers = two.manager.servers
    namesake = f"{OUR_HOST}.{MARK}"
    two.service.server_says(namesake)
    servers._events.added(servers.get(fqdn(OUR_HOST)), servers.servers())
    servers._events.name_taken(namesake, namesake, fqdn(OUR_HOST))
    two.manager.eventer.emit(Severity.INFO, f"Key of minion {namesake} accepted")
    two.manager.eventer.flush(5)
    for row in get(two.admin, f"event?message__contains={namesake}")["results"]:
        assert call(member, "GET", f"event/{row['id']}").status_code == 404
    assert MARK not in str(get(member, "event?page_size=1000"))
    assert call(member, "POST", "host", {"name": fqdn(OUR_HOST)}).status_code == 201
    assert MARK not in call(member, "POST", "host", {"name": OUR_HOST}).content.decode()


def test_a_spec_or_a_new_host_cannot_take_what_is_anothers(
    two: TwoClusters, member: Client
) -> None:
    two.do("POST", f"cluster_spec/{MARK}/adopt", {"fsid": THEIRS})
    # The only cluster that the orchestrator knows is not the default of somebody else
    assert call(member, "POST", "host", {"name": OUR_HOST}).json()["clusters"] == [OURS]
    assert refusal(member, "POST", "host", {"name": "own-2", "cluster": THEIRS}) == (400, "cluster")
    assert refusal(member, "POST", "cluster_spec/new/adopt", {"fsid": THEIRS}) == (400, "fsid")
    assert refusal(member, "POST", f"cluster_spec/{MARK}/adopt", {"fsid": OURS}) == (409, "name")
    assert call(member, "POST", "cluster_spec/own/adopt", {"fsid": OURS}).status_code == 201
    own = get(member, "cluster_spec/own")["document"]
    for method, path in (("PUT", "cluster_spec/{}"), ("POST", "cluster_spec/{}/plan")):
        for name, change, expected in (
            ("new", {"fsid": THEIRS, "name": "new"}, (403, "fsid")),
            ("new", {"fsid": None, "name": "new", "mon": {}, "mgr": {}}, (403, "fsid")),
            ("own", {"hosts": [OUR_HOST, THEIR_HOST]}, (400, "hosts[1]")),
            ("own", {"hosts": [OUR_HOST, IDLE_HOST]}, (400, "hosts[1]")),
            ("own", {"mirroring": [{"pool": "rbd", "peer": MARK}]}, (400, "mirroring")),
        ):
            assert (
                refusal(member, method, path.format(name), {"document": own | change}) == expected
            )
    changed = {"document": own | {"drift": "repair"}}
    assert call(member, "PUT", "cluster_spec/own", changed).status_code == 200


def test_a_rule_for_all_clusters_is_read_but_not_changed(two: TwoClusters, member: Client) -> None:
    rule = {"scope": "osd", "measure": "fill", "threshold": 0.5}
    wide = two.do("POST", "alert_rule", {**rule, "name": "wide"})["id"]
    own = call(member, "POST", "alert_rule", {**rule, "name": "own"}).json()
    assert own["fsid"] == OURS
    assert [row["name"] for row in get(member, "alert_rule")] == ["wide", "own"]
    for fsid in (None, THEIRS):
        assert refusal(member, "PATCH", f"alert_rule/{own['id']}", {"fsid": fsid}) == (400, "fsid")
    assert refusal(member, "PATCH", f"alert_rule/{wide}", {"fsid": OURS})[0] == 403
    assert refusal(member, "DELETE", "alert_rule", [{"id": own["id"]}, {"id": wide}])[0] == 403
    assert refusal(member, "POST", "alert_mute", {"id": str(wide)})[0] == 403
    assert refusal(member, "POST", "alert_mute", {"id": f"{wide}.{THEIRS}.0"}) == (400, "id")
    for identifier in (f"{wide}.{OURS}.0", str(own["id"])):
        assert call(member, "POST", "alert_mute", {"id": identifier}).status_code == 201


def test_a_reused_idempotency_key_tells_nothing_of_the_other(two: TwoClusters) -> None:
    key = {"Idempotency-Key": "once"}
    two.do("PATCH", f"cluster/{THEIRS}/pool/2", {"size": 2}, **key)
    token = token_of(User.objects.get(username="user-superuser"), OURS)
    reply = call(token, "PATCH", f"cluster/{OURS}/pool/2", {"size": 2}, **key)
    assert (reply.status_code, MARK in reply.content.decode()) == (409, False)


def test_the_mgr_modules_commands_are_refused(member: Client) -> None:
    for path in (f"cluster/{OURS}/cli", f"cluster/{OURS}/async_command"):
        for command in (f"orch host add {THEIR_HOST}", "ceph -f json calamari login"):
            assert refusal(member, "POST", path, {"command": command})[0] == 403
    assert call(member, "POST", f"cluster/{OURS}/cli", {"command": "osd tree"}).status_code == 200


def test_a_ticket_of_ceph_opens_its_cluster(two: TwoClusters) -> None:
    client = Client()
    reply = client.get(two.manager.modules.tickets.issue(OURS, "osds"))
    assert reply["Location"] == f"/cluster/{OURS}/osds"
    assert [row["id"] for row in get(client, "cluster")] == [OURS]


def test_a_board_is_hidden_if_it_may_name_anothers_host(two: TwoClusters, member: Client) -> None:
    def board(name: str, **more: Any) -> dict[str, Any]:
        return {"name": name, "shared": True, "graphs": [{"graph": "osd_ops"}], **more}

    two.do("POST", "metrics/board", board("general"))
    two.do("POST", "metrics/board", board("theirs", variables={"host": fqdn(THEIR_HOST)}))
    call(member, "POST", "metrics/board", board("mine", variables={"host": fqdn(OUR_HOST)}))
    assert [row["name"] for row in get(member, "metrics/board")] == ["general", "mine"]
    assert [row["name"] for row in get(member_of(THEIRS, name="b"), "metrics/board")] == ["general"]


@pytest.mark.parametrize("two", [True], indirect=True)
def test_a_shared_host_is_seen_in_part_and_not_changed(two: TwoClusters, member: Client) -> None:
    for fsid in (OURS, THEIRS):
        two.do("POST", "host", {"name": SHARED_HOST, "cluster": fsid})
    server, host = f"server/{fqdn(SHARED_HOST)}", f"host/{SHARED_HOST}"
    for forgotten in (False, True):
        for prefix in ("", f"cluster/{OURS}/"):
            for path in (server, host, "server", "host", "disk"):
                text = str(get(member, prefix + path))
                assert (SHARED_HOST in text, MARK in text, THEIRS in text) == (True, False, False)
            for path in (
                f"{server}/log",
                f"{server}/log/x",
                f"{server}/doctor",
                f"{host}/ok_to_stop",
            ):
                assert refusal(member, "GET", prefix + path)[0] == 403, (path, forgotten)
        assert get(member, host)["daemons"] == ["osd.2"]
        for method, path, body in (
            ("DELETE", server, None),
            ("PATCH", host, {"labels": ["x"]}),
            ("POST", f"{host}/drain", None),
            ("POST", f"{host}/enter_maintenance", None),
            ("POST", f"orchestrator/{OURS}/start_upgrade", {"version": "18.2.7"}),
            ("POST", "cluster_spec/own/adopt", {"fsid": OURS}),
        ):
            assert refusal(member, method, path, body)[0] == 403, (path, forgotten)
        assert refusal(member, "POST", f"cluster/{OURS}/disk/{SHARED_HOST}:{MARK}/zap")[0] == 404
        if not forgotten:
            assert get(member_of(OURS, THEIRS, name="both"), f"{server}/log") == []
            two.do("POST", f"orchestrator/{THEIRS}/give_up", {"accept_risks": ["cluster_alive"]})


def test_cthulhu_refuses_any_other_json_value_in_place_of_an_own_name(two: TwoClusters) -> None:
    """The limits see a body before it is checked and converted."""
    calls, caller = ServiceCalls(two.manager), Caller("team", clusters=frozenset({OURS}))
    for name, rest, body, field, theirs in (
        ("host", [], {"name": OUR_HOST}, "cluster", THEIRS),
        ("host", [], {}, "name", THEIR_HOST),
        ("alert_rule", [], {}, "fsid", THEIRS),
        ("alert_mute", [], {}, "id", f"1.{THEIRS}.x"),
        ("cluster_spec", ["new", "command", "adopt"], {}, "fsid", THEIRS),
    ):
        resource = two.manager.resources[name]
        for value in (None, True, 0, 1.5, "", f" {theirs} ", [theirs], [OURS], {OURS: theirs}):
            with pytest.raises(Invalid) as refused:
                calls.write(resource, None, "POST", rest, body | {field: value}, caller)
            assert refused.value.field == field, (name, value)
