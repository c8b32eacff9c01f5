"""`If-Match` through the API and a whole cthulhu. The clusters are simulated; what needs Ceph is in
the other `test_if_match*.py`."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any
from uuid import uuid4

import gevent
import pytest
from axes.models import AccessAttempt
from django.contrib.auth.models import User
from django.test import Client

from calamari_api.breakdown import Measurement
from calamari_api.resources.movement import MovementCreate
from calamari_api.resources.rolling_reboot import RollingRebootCreate
from calamari_rest import remote
from calamari_rest.faces import all_endpoints
from calamari_rest.models import ApiToken
from calamari_rest.views.schema import openapi_document
from cthulhu.base.clock import now
from cthulhu.maintenance.reservation import Reservation
from cthulhu.maintenance.series import Series
from cthulhu.movement.record import Record
from cthulhu.rados.holds.hold import PERSON, Holder
from cthulhu.rados.holds.keeper import new_hold
from cthulhu.rados.holds.settings import FullRatio
from cthulhu.rpc.client import RpcError, Sender
from cthulhu.storage.breakdown.measuring import Measurements
from tests.fixtures.service.fake_hosts import wait_for
from tests.fixtures.web.two_clusters import MARK, OURS, THEIR_HOST, TwoClusters, call, get
from tests.fixtures.writes import STALE, not_refused, tags_of, with_current_tag, writes

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

POOLS = f"cluster/{OURS}/pool"
POOL = f"{POOLS}/2"
QUOTA = {"quota_max_objects": 5}


@pytest.fixture(autouse=True, scope="module")
def _imports() -> None:
    """They take seconds, in which the simulated hosts would count as silent."""
    openapi_document()


def tag(two: TwoClusters, path: str) -> str:
    return str(call(two.admin, "GET", path).headers["ETag"])


def status(two: TwoClusters, method: str, path: str, body: Any, if_match: str) -> int:
    return int(call(two.admin, method, path, body, if_match=if_match).status_code)


def settle(two: TwoClusters) -> None:
    wait_for(lambda: not two.manager.requests.unfinished())


def at_once(*calls: Any) -> list[int]:
    """Over the RPC: Django's test client serves one call at a time."""

    def outcome(send: Any) -> int:
        try:
            return int(send().status)
        except RpcError as error:
            return error.problem.status

    return sorted(it.get() for it in [gevent.spawn(outcome, send) for send in calls])


@contextmanager
def commands_held_back(two: TwoClusters) -> Iterator[None]:
    gateway: Any = two.manager.gateway
    publish, held = gateway.publish, []
    gateway.publish = lambda *job: held.append(job) if "request_key" in str(job) else publish(*job)
    yield
    gateway.publish = publish
    for job in held:
        publish(*job)


def test_every_write_refuses_a_stale_tag_and_takes_the_current_one(two: TwoClusters) -> None:
    two.fill()
    two.do("POST", f"cluster/{OURS}/flag", {"flag": "noout"})
    two.do("POST", f"cluster/{OURS}/osd_removal", {"osd": 1, "force": True})
    settle(two)
    ids = two.ids[OURS] | {"pool": 2, "osd": 0, "osd_removal": 1, "service": "mgr"}
    for name in ("crush_node", "crush_rule", "daemon", "finding", "flag"):
        ids[name] = get(two.admin, f"cluster/{OURS}/{name}")[0]["id"]
    ids["token"] = ApiToken.issue(User.objects.get(pk=ids["user"]))[0].token_key
    ids["key"] = f"{MARK}-new.sim"
    ids["incident"] = two.open_incident(OURS)
    two.fail_osd(OURS, 0, up=True)
    # A simulated cluster has no placement to plan with
    given = {"given": MovementCreate(kind="balance"), "user": "a", "started_at": now()}
    ids["movement"] = str(uuid4())
    two.manager.movements._records[OURS] = [
        Record(id=ids["movement"], fsid=OURS, headline="a", **given)
    ]
    ids["host_reservation"], ids["rolling_reboot"] = str(uuid4()), str(uuid4())
    ids["work_pause"] = OURS
    ids["measurement"] = 2
    ended = Measurement(id=2, state="complete", started_at=now().isoformat(), seconds=1)
    two.manager.cluster(OURS).view.state(Measurements)._by_pool[2] = ended
    ids["raised_ratio"] = "full"
    raised = new_hold(OURS, FullRatio("0.95"))
    raised.before, raised.holders = "0.94", [Holder(PERSON, "a", "", False)]
    two.manager.holds.table.save(raised)
    keeper, known = two.manager.maintenance, {"fsid": OURS, "user": "a", "created_at": 1.0}
    keeper.reservations.save(Reservation(id=ids["host_reservation"], host="a", **known))
    keeper.series.save(
        Series(id=ids["rolling_reboot"], given=RollingRebootCreate(), turns=[], **known)
    )
    ids |= {"board": ids["metrics"], "webhook_url": "http://127.0.0.1/never-called"}
    found = list(writes(openapi_document(), ids, on_ceph=False))

    def send(method: str, path: str, body: Any, headers: dict[str, str]) -> Any:
        if two.manager.clusters() and two.manager.clusters()[0].age > 3:
            two.report()
        return call(two.admin, method, path, body, **headers)

    def state() -> Any:
        lists = ("alert_rule", "metrics/board", "notification_target", "request", "role", "user")
        return tags_of(send, found), [get(two.admin, it) for it in lists], list(two.key_changes)

    before = state()
    faults = not_refused(send, found)
    assert not faults, "\n".join(faults)
    assert state() == before

    # No receiver exists for a test message, and the calls with a password have no tag
    tried = [it for it in found if not re.search(r"/(test|login|logout|token)$", it.path)]
    tried = [it for it in tried if it.read != "/api/v2/cluster"]  # a list's tag covers its ages
    last = ("server", "host", "cluster")
    tried.sort(
        key=lambda it: (it.method == "DELETE", it.resource in last, it.resource == "cluster")
    )
    replies = {}
    with commands_held_back(two):
        for write in (it for it in tried if not it.path.endswith("/purge")):
            if reply := with_current_tag(send, write):
                replies[str(write)] = reply.status_code
            for request in two.manager.requests.unfinished():
                two.manager.requests.cancel(request.id)
    assert [write for write, code in replies.items() if code in (412, 500)] == []
    assert sum(code < 300 for code in replies.values()) > len(replies) / 2, replies


def test_the_schema_offers_if_match_on_every_write() -> None:
    for item in openapi_document()["paths"].values():
        for operation in (item[method] for method in item.keys() - {"get"}):
            assert "If-Match" in [each["name"] for each in operation["parameters"]]
            assert "412" in operation["responses"]


def test_identity_and_written_name_only_members_of_the_rows() -> None:
    assert not [
        (face.name, name)
        for face in all_endpoints()
        for name in f"{face.identity} {face.written}".split()
        if name.partition(".")[0] not in face.row.__struct_encode_fields__
    ]


def test_weak_tags_lists_and_the_star_match_and_nothing_else_does(two: TwoClusters) -> None:
    now, same = tag(two, POOL), {"name": "own-pool"}
    for given in (now, f"W/{now}", f"{STALE},\tW/{now}", "*"):
        assert status(two, "PATCH", POOL, same, given) in (202, 304), given
        settle(two)
    for given in ("", '""', ",", "é", '"*"', now[:9], tag(two, f"{POOLS}/1"), tag(two, POOLS)):
        assert status(two, "PATCH", POOL, QUOTA, given) == 412, given
    assert status(two, "DELETE", f"{POOLS}/99", None, "*") == 404


def test_a_change_that_no_agent_has_reported_yet_is_noticed(two: TwoClusters) -> None:
    seen = tag(two, POOLS)
    two.ours.create_pool("theirs", 8)
    assert tag(two, POOLS) == seen
    assert status(two, "POST", POOLS, {"name": "new", "pg_num": 8}, seen) == 412
    assert tag(two, POOLS) != seen


def test_a_cluster_that_does_not_answer_means_no(
    two: TwoClusters, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("cthulhu.rpc_server.preconditions.QUERY_TIMEOUT", 0.1)
    monkeypatch.setattr(two.manager.gateway, "publish", lambda *_: None)
    reply = call(two.admin, "PATCH", POOL, QUOTA, if_match=tag(two, POOL))
    assert (reply.status_code, reply.json()["code"]) == (503, "state_unknown")
    assert get(two.admin, "request")["count"] == 0


def test_one_of_simultaneous_calls_wins(two: TwoClusters) -> None:
    rpc, pool = remote.rpc(), Sender(if_match=tag(two, POOL))
    with commands_held_back(two):
        calls = [
            lambda n=n: rpc.update("pool", n, QUOTA, fsid=OURS, caller=pool)
            for n in ("02", "2", "2")
        ]
        assert at_once(*calls) == [202, 412, 412]
        new = {"name": "twice", "pg_num": 8}
        assert at_once(*[lambda: rpc.create("pool", new, fsid=OURS)] * 2) == [202, 409]
        for name in ("one", "another"):
            steps = {"root": "default", "failure_domain": "host"}
            two.do("POST", f"cluster/{OURS}/crush_rule", {"name": name, **steps})
    body = {"name": "new", "scope": "osd", "measure": "fill", "threshold": 0.5}
    number = str(two.do("POST", "alert_rule", body)["id"])
    rule = Sender(if_match=tag(two, f"alert_rule/{number}"))
    assert at_once(*[lambda: rpc.update("alert_rule", number, {"name": "b"}, caller=rule)] * 2) == [
        200,
        412,
    ]


def test_a_repeat_returns_the_first_request(two: TwoClusters) -> None:
    for path, body in ((POOL, QUOTA), (POOLS, [{"id": 2, "quota_max_objects": 6}])):
        headers = {"if_match": tag(two, POOL), "idempotency_key": path}
        with commands_held_back(two):
            first = two.do("PATCH", path, body, **headers)
            assert two.do("PATCH", path, body, **headers) == first
        settle(two)
        assert two.do("PATCH", path, body, **headers) == first
        assert status(two, "PATCH", path, body, headers["if_match"]) == 412


def test_a_bulk_call_needs_the_tag_of_each_object_or_of_the_list(two: TwoClusters) -> None:
    body, first = [{"id": 1, **QUOTA}, {"id": 2, **QUOTA}], tag(two, f"{POOLS}/1")
    assert status(two, "PATCH", POOLS, body, f"{first}, {STALE}") == 412
    assert get(two.admin, "request")["count"] == 0
    assert two.do("PATCH", POOLS, body, if_match=f"{first}, {tag(two, POOL)}")["accepted"] == 2
    settle(two)
    assert two.do("PATCH", POOLS, body, if_match=tag(two, POOLS))["failed"] == 0


def test_usage_keeps_the_tag_and_is_never_hidden_by_a_304(two: TwoClusters) -> None:
    two.do("POST", "role", {"name": "team", "grants": {}})
    seen = tag(two, "role/team")
    two.do("POST", "user", {"username": "new", "password": "a long phrase 7", "role": "team"})
    reply = call(two.admin, "GET", "role/team", if_none_match=seen)
    assert (reply.status_code, reply.headers["ETag"], reply.json()["users"]) == (200, seen, 1)
    for path in (POOL, POOLS, f"cluster/{OURS}/osd/0", f"cluster/{OURS}/osd_config", "role", "key"):
        assert call(two.admin, "GET", path, if_none_match=tag(two, path)).status_code == 304, path


def test_tags_follow_what_no_reply_shows(two: TwoClusters) -> None:
    two.fill()
    for name, secret in (("user", "password"), ("notification_target", "webhook_secret")):
        path = f"{name}/{two.ids[OURS][name]}"
        two.do("PATCH", path, {secret: "the first long phrase"})
        seen = tag(two, path)
        assert status(two, "PATCH", path, {secret: "the second long phrase"}, seen) == 200
        assert status(two, "PATCH", path, {secret: "the third long phrase"}, seen) == 412
    two.do("POST", "role", {"name": "again", "grants": {}})
    seen = tag(two, "role/again")
    two.do("DELETE", "role/again")
    two.do("POST", "role", {"name": "again", "grants": {}})
    assert status(two, "DELETE", "role/again", None, seen) == 412


def test_a_wrong_password_counts_and_a_new_one_keeps_the_session(two: TwoClusters) -> None:
    new = {"password": "a long phrase 8"}
    assert status(two, "PATCH", "user/me", {**new, "current_password": "wrong"}, "*") == 400
    assert AccessAttempt.objects.count() == 1
    assert status(two, "PATCH", "user/me", new, tag(two, "user/me")) == 200
    assert get(two.admin, "user/me")


def test_a_hidden_object_stays_not_found(two: TwoClusters, member: Client) -> None:
    two.fill()
    token = ApiToken.issue(User.objects.get(pk=two.ids[OURS]["user"]))[0].token_key
    for path in (f"host/{THEIR_HOST}", f"auth/token/{token}"):
        assert call(member, "GET", path).status_code == 404
        for given in (STALE, tag(two, path)):
            assert call(member, "DELETE", path, if_match=given).status_code == 404
