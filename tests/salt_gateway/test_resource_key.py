"""Keys of minions, as the RPC answers them."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.errors import Conflict, GatewayError, GatewayUnavailable, Invalid, NotFound
from tests.fixtures.service.rpc_calls import Service, messages

pytestmark = pytest.mark.thorough


class Keys:
    """In the place of the salt gateway, which is a process of its own with tests of its own."""

    def __init__(self, **statuses: str) -> None:
        self.statuses = statuses
        self.refusal: Exception | None = None

    def keys(self, minion_id: str | None = None) -> list[dict[str, Any]]:
        return [
            {"id": name, "status": status, "fingerprint": f"aa:{name}"}
            for name, status in self.statuses.items()
            if minion_id in (None, name)
        ]

    def key_set(self, minion_id: str, status: str, fingerprint: str | None = None) -> None:
        if self.refusal is not None:
            raise self.refusal
        if fingerprint not in (None, f"aa:{minion_id}"):
            raise GatewayError("fingerprint_mismatch", "The key has another fingerprint")
        self.statuses[minion_id] = status

    def key_delete(self, minion_id: str) -> None:
        if minion_id not in self.statuses:
            raise GatewayError("not_found", "no such key")
        del self.statuses[minion_id]


@pytest.fixture
def keys(calls: Service, monkeypatch: pytest.MonkeyPatch) -> Keys:
    keys = Keys(node1="accepted", node2="pre", node3="rejected", node4="accepted", node5="denied")
    monkeypatch.setattr(calls.manager, "gateway", keys)
    return keys


def test_keys_say_why_a_host_is_no_server_yet(calls: Service, keys: Keys) -> None:
    problem = {"code": "no_ceph_conf", "message": "No ceph.conf", "fix": "Install one"}
    calls.server_says("node1", problems=[problem])
    rows = {row["id"]: row for row in calls.get("key")}
    assert rows["node1"] == {
        "id": "node1",
        "status": "accepted",
        "fingerprint": "aa:node1",
        "agent": {"state": "error", "server": "node1", "problems": [problem]},
    }
    states = {name: row["agent"]["state"] for name, row in rows.items()}
    assert states["node2"] == states["node3"] == states["node5"] == "not_accepted"
    assert states["node4"] == "silent"
    for name in ("node2", "node3", "node4", "node5"):
        assert rows[name]["agent"]["problems"][0]["fix"]
        assert rows[name]["agent"]["server"] is None


@pytest.mark.parametrize("status", ["accepted", "rejected"])
def test_a_waiting_key_can_be_accepted_and_rejected(
    calls: Service, keys: Keys, status: str
) -> None:
    body = {"status": status, "fingerprint": "aa:node2"}
    assert calls.write("PATCH", "key/node2", **body).status == 204
    assert calls.get("key/node2")["status"] == status
    calls.manager.eventer.flush(5)
    assert messages(calls.get("event")) == [f"Key of minion node2 {status}"]


@pytest.mark.parametrize(
    ("name", "status", "transition"),
    [
        ("node1", "rejected", "accepted->rejected"),
        ("node1", "accepted", "accepted->accepted"),
        ("node3", "accepted", "rejected->accepted"),
        ("node5", "accepted", "denied->accepted"),
    ],
)
def test_a_decided_key_cannot_be_decided_again(
    calls: Service, keys: Keys, name: str, status: str, transition: str
) -> None:
    with pytest.raises(Invalid, match=f"Transition {transition} is invalid"):
        calls.write("PATCH", f"key/{name}", status=status)


@pytest.mark.parametrize(
    ("body", "field"),
    [
        ({}, "status"),
        ({"status": "pre"}, "status"),
        ({"status": ["accepted"]}, "status"),
        ({"status": {}}, "status"),
        ({"status": "accepted", "fingerprint": [7]}, "fingerprint"),
        ({"status": "accepted", "colour": "red"}, "colour"),
    ],
)
def test_a_bad_change_of_a_key_names_its_field(
    calls: Service, keys: Keys, body: dict[str, Any], field: str
) -> None:
    with pytest.raises(Invalid) as caught:
        calls.write("PATCH", "key/node2", **body)
    assert caught.value.field == field


def test_a_key_with_another_fingerprint_is_a_conflict(calls: Service, keys: Keys) -> None:
    with pytest.raises(Conflict, match="another fingerprint"):
        calls.write("PATCH", "key/node2", status="accepted", fingerprint="bb:node2")
    assert keys.statuses["node2"] == "pre"


@pytest.mark.parametrize(
    ("refusal", "expected"),
    [
        (GatewayError("not_found", "gone meanwhile"), NotFound),
        (GatewayError("invalid_transition", "decided meanwhile"), Invalid),
        (GatewayError("weird", "no idea"), GatewayError),
        (GatewayUnavailable("nobody there"), GatewayUnavailable),
    ],
)
def test_what_the_gateway_refuses_is_reported(
    calls: Service, keys: Keys, refusal: Exception, expected: type[Exception]
) -> None:
    keys.refusal = refusal
    with pytest.raises(expected):
        calls.write("PATCH", "key/node2", status="accepted")


def test_a_key_can_be_deleted_once(calls: Service, keys: Keys) -> None:
    assert calls.write("DELETE", "key/node5").status == 204
    with pytest.raises(NotFound, match="Object of type key with id node5 not found"):
        calls.write("DELETE", "key/node5")


def test_an_unknown_key_is_not_found(calls: Service, keys: Keys) -> None:
    with pytest.raises(NotFound):
        calls.get("key/nobody")
    with pytest.raises(NotFound):
        calls.write("PATCH", "key/nobody", status="accepted")


def test_without_the_gateway_keys_are_unavailable(calls: Service) -> None:
    with pytest.raises(GatewayUnavailable):
        calls.get("key")
