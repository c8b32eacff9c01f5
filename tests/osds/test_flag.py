"""Flags of a cluster and of its parts: set with a reason, and unset when their time is over."""

from __future__ import annotations

import time
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from tests.fixtures.changes import (
    accepted,
    carried_out,
    ceph_json,
    ceph_osd,
    wait_until_it_knows_enough,
)
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(240)]


@pytest.fixture(autouse=True)
def _no_flags(calamari: Calamari) -> Iterator[None]:
    wait_until_it_knows_enough(calamari)
    yield
    if not rows(calamari):
        return
    for flag in ("noout", "norebalance"):
        calamari.ceph("osd", "unset", flag)
    calamari.ceph("osd", "unset-group", "noout,noup", "node2", "osd.1", "hdd")
    calamari.wait_for(lambda: not rows(calamari), 30, why="no flag left")


def rows(calamari: Calamari) -> dict[str, dict[str, Any]]:
    reply = calamari.admin.get(calamari.cluster_path("flag"))
    assert reply.status_code == 200, reply
    return {row["id"]: row for row in reply.json()}


def post(calamari: Calamari, **body: Any) -> Any:
    return calamari.admin.post(calamari.cluster_path("flag"), body)


def flags_of(calamari: Calamari) -> set[str]:
    """Of the whole cluster, as `ceph osd dump` tells."""
    return set(ceph_json(calamari, "osd", "dump")["flags_set"])


def messages(calamari: Calamari) -> list[str]:
    reply = calamari.admin.get(calamari.cluster_path("event?page_size=1000"))
    return [event["message"] for event in reply.json()["results"]]


@pytest.mark.smoke
def test_a_flag_is_set_with_a_reason_and_unset(calamari: Calamari) -> None:
    body = {"flag": "noout", "reason": "new switch in rack 3"}
    done = carried_out(calamari, post(calamari, **body))
    assert done["headline"] == "Setting noout in ceph (new switch in rack 3)"
    assert "noout" in flags_of(calamari)
    row = rows(calamari)["noout"]
    assert (row["scope"], row["target"], row["state"]) == ("cluster", None, "set")
    assert (row["set_by"], row["reason"]) == ("admin", "new switch in rack 3")
    assert row["expires_at"] is None
    assert calamari.admin.get(calamari.cluster_path("flag/noout")).json() == row
    assert calamari.admin.get(calamari.cluster_path("osd_config")).json()["noout"] is True
    assert post(calamari, **body).status_code == 304
    carried_out(calamari, calamari.admin.delete(calamari.cluster_path("flag/noout")))
    assert "noout" not in flags_of(calamari)
    assert rows(calamari) == {}
    assert calamari.admin.delete(calamari.cluster_path("flag/noout")).status_code == 404
    time.sleep(2)  # the hold has ended with the request, not by hand
    assert not [text for text in messages(calamari)[:5] if "by hand" in text]


def test_parts_of_the_cluster_have_flags_of_their_own(calamari: Calamari) -> None:
    carried_out(calamari, post(calamari, flag="noout", scope="host", target="node2"))
    fqdn = calamari.cluster.hosts[1].fqdn
    carried_out(calamari, post(calamari, flag="noup", scope="host", target=fqdn, reason="why"))
    carried_out(calamari, post(calamari, flag="noout", scope="osd", target="osd.1"))
    carried_out(calamari, post(calamari, flag="noout", scope="class", target="hdd"))
    dump = ceph_json(calamari, "osd", "dump")
    assert set(dump["crush_node_flags"]["node2"]) == {"noout", "noup"}
    assert dump["device_class_flags"] == {"hdd": ["noout"]}
    assert "noout" in ceph_osd(calamari, 1)["state"]
    found = rows(calamari)
    assert set(found) == {
        "noout.host.node2",
        "noup.host.node2",
        "noout.osd.1",
        "noout.class.hdd",
    }
    assert found["noup.host.node2"]["reason"] == "why"
    for identifier in found:
        path = calamari.cluster_path(f"flag/{identifier}")
        carried_out(calamari, calamari.admin.delete(path))
    dump = ceph_json(calamari, "osd", "dump")
    assert not any(dump["crush_node_flags"].values())
    assert not any(dump["device_class_flags"].values())
    assert "noout" not in ceph_osd(calamari, 1)["state"]


@pytest.mark.parametrize(
    ("body", "field"),
    [
        ({"flag": "nonsense"}, "flag"),
        ({"flag": "sortbitwise"}, "flag"),
        ({"flag": "nobackfill", "scope": "host", "target": "node1"}, "flag"),
        ({"flag": "noout", "scope": "rack", "target": "r"}, "scope"),
        ({"flag": "noout", "target": "node1"}, "target"),
        ({"flag": "noout", "scope": "host"}, "target"),
        ({"flag": "noout", "scope": "host", "target": "default"}, "target"),
        ({"flag": "noout", "scope": "osd", "target": "4711"}, "target"),
        ({"flag": "noout", "scope": "class", "target": "tape"}, "target"),
        ({"flag": "noout", "expires_in": 0}, "expires_in"),
        ({"flag": "noout", "expires_at": "2001-01-01T00:00:00Z"}, "expires_at"),
        ({"flag": "noout", "expires_at": "soon"}, "expires_at"),
    ],
)
def test_what_makes_no_sense_names_its_field(
    calamari: Calamari, body: dict[str, Any], field: str
) -> None:
    reply = post(calamari, **body)
    assert (reply.status_code, list(reply.json()["errors"])) == (400, [field])


def test_a_flag_that_expired_while_cthulhu_was_away_is_unset_at_once(calamari: Calamari) -> None:
    flag = {"flag": "norebalance", "reason": "night shift"}
    carried_out(calamari, post(calamari, **flag, expires_in=3600))
    at = datetime.now(UTC) + timedelta(seconds=5)
    accepted(post(calamari, **flag, expires_at=at.isoformat()))
    calamari.kill("cthulhu")
    time.sleep(max(0.0, (at - datetime.now(UTC)).total_seconds()))
    assert "norebalance" in flags_of(calamari)
    calamari.start("cthulhu")
    calamari.wait_for(lambda: "norebalance" not in flags_of(calamari), 90, interval=1)
    calamari.wait_for(lambda: "norebalance" not in rows(calamari), 30)
    text = "Flag norebalance of cluster 'ceph' has expired (set by admin: night shift)"
    assert text in messages(calamari)
    assert "Succeeded: Unsetting norebalance in ceph" in messages(calamari)


def test_a_flag_found_in_the_map_has_no_reason_and_can_be_taken_over(calamari: Calamari) -> None:
    calamari.ceph("osd", "set", "noout")
    calamari.wait_for(lambda: "noout" in rows(calamari), 30)
    row = rows(calamari)["noout"]
    assert (row["set_by"], row["reason"], row["since"]) == (None, None, None)
    carried_out(calamari, post(calamari, flag="noout", reason="now known", expires_in=3600))
    row = rows(calamari)["noout"]
    assert (row["set_by"], row["reason"]) == ("admin", "now known")
    assert row["expires_at"] is not None


def test_a_flag_unset_by_hand_is_held_no_longer(calamari: Calamari) -> None:
    text = "Flag noout of cluster 'ceph' was unset by hand"
    carried_out(calamari, post(calamari, flag="noout", expires_in=3600))
    # Only now: the same is told of the flag that the test before has left
    before = messages(calamari).count(text)
    calamari.ceph("osd", "unset", "noout")
    calamari.wait_for(lambda: messages(calamari).count(text) > before, 30, why=text)
    calamari.ceph("osd", "set", "noout")
    calamari.wait_for(lambda: "noout" in rows(calamari), 30)
    assert rows(calamari)["noout"]["set_by"] is None


def test_an_expiry_waits_for_a_cluster_that_cannot_be_reached(calamari: Calamari) -> None:
    request = accepted(post(calamari, flag="noout", reason="short", expires_in=4))
    calamari.wait_for_request(request)
    stopped = list(calamari.cluster.hosts)
    try:
        for host in stopped:
            calamari.salt.stop_minion(host, 9)
        text = "Flag noout of cluster 'ceph' has expired (set by admin: short)"
        calamari.wait_for(lambda: text in messages(calamari)[:5], 30, why=text)
        assert rows(calamari)["noout"]["state"] == "unsetting"
    finally:
        for host in stopped:
            calamari.salt.start_minion(host)
    calamari.wait_for(lambda: "noout" not in rows(calamari), 120, why="noout unset")
    assert "noout" not in flags_of(calamari)
