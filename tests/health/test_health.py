"""Health checks through the REST API on a real cluster: what they show, muting, and their history."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest

from tests.fixtures.changes import carried_out
from tests.fixtures.mutes import mutes
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


@pytest.fixture(scope="module")
def flag(calamari: Calamari) -> Iterator[str]:
    """The flag noout is set, for the cluster and for one OSD, which raises OSDMAP_FLAGS."""
    calamari.ceph("osd", "set", "noout")
    calamari.ceph("osd", "set-group", "noout", "osd.1")
    try:
        calamari.wait_for(lambda: check(calamari, "OSDMAP_FLAGS"), why="OSDMAP_FLAGS raised")
        calamari.wait_for(lambda: check(calamari, "OSD_FLAGS"), why="OSD_FLAGS raised")
        yield "OSDMAP_FLAGS"
    finally:
        calamari.ceph("osd", "unset", "noout")
        calamari.ceph("osd", "unset-group", "noout", "osd.1")
        for code in mutes(calamari):
            calamari.ceph("health", "unmute", code)


@pytest.fixture
def noout(calamari: Calamari, flag: str) -> Iterator[str]:
    """OSDMAP_FLAGS is raised, and not muted."""
    yield flag
    for code in mutes(calamari):
        calamari.ceph("health", "unmute", code)
    calamari.wait_for(lambda: not check(calamari, flag)["muted"])


def check(calamari: Calamari, code: str) -> Any:
    reply = calamari.admin.get(calamari.cluster_path(f"health_check/{code}"))
    return reply.json() if reply.status_code == 200 else None


def test_the_history_keeps_each_appearance_of_a_check(calamari: Calamari) -> None:
    path = calamari.cluster_path("health_history?code=OSDMAP_FLAGS&page_size=5")

    def rows() -> list[dict[str, Any]]:
        found: list[dict[str, Any]] = calamari.admin.get(path).json()["results"]
        return found

    calamari.wait_for(lambda: check(calamari, "OSDMAP_FLAGS") is None)
    before = calamari.admin.get(path).json()["count"]
    calamari.ceph("osd", "set", "nobackfill")
    try:
        calamari.wait_for(lambda: check(calamari, "OSDMAP_FLAGS"))
        row = calamari.wait_for(lambda: rows() and rows()[0]["to"] is None and rows()[0])
        assert "nobackfill" in row["message"]
        assert row["severity"] == "HEALTH_WARN"
    finally:
        calamari.ceph("osd", "unset", "nobackfill")
    closed = calamari.wait_for(lambda: rows()[0]["to"] and rows()[0])
    assert closed["id"] == row["id"]
    assert closed["to"] >= closed["from"]
    assert calamari.admin.get(path).json()["count"] == before + 1
    alone = calamari.admin.get(calamari.cluster_path(f"health_history/{row['id']}"))
    assert alone.json()["code"] == "OSDMAP_FLAGS"


@pytest.mark.smoke
def test_a_check_tells_what_it_is_about_since_when_and_what_to_do(
    calamari: Calamari, noout: str
) -> None:
    row = check(calamari, noout)
    assert row["severity"] == "HEALTH_WARN"
    assert "noout" in row["summary"]
    assert {"kind": "flag", "id": "noout"} in row["objects"]
    assert row["since"] is not None
    assert row["active"]
    assert not row["muted"]
    assert "noout" in row["meaning"]
    assert "osd unset" in row["advice"]
    assert row["documentation"].endswith("#osdmap-flags")
    health = calamari.admin.get(calamari.cluster_path("health"))
    assert noout in health.json()["checks"]
    assert health.json()["status"] == "HEALTH_WARN"
    assert float(health.headers["X-Calamari-Age"]) < 15


def test_an_osd_is_named_by_its_check(calamari: Calamari, noout: str) -> None:
    assert {"kind": "osd", "id": "1"} in check(calamari, "OSD_FLAGS")["objects"]


@pytest.mark.smoke
def test_a_mute_is_there_with_its_reason_when_its_request_is_complete(
    calamari: Calamari, noout: str
) -> None:
    path = calamari.cluster_path(f"health_check/{noout}/command/mute")
    reply = calamari.admin.post(path, {"ttl": 600, "reason": "disks are being replaced"})
    carried_out(calamari, reply)
    row = check(calamari, noout)
    assert row["muted"]
    assert row["mute"]["reason"] == "disks are being replaced"
    assert row["mute"]["user"] == "admin"
    assert row["mute"]["until"] is not None
    assert mutes(calamari)[noout]["sticky"] is False
    summary = calamari.admin.get(calamari.cluster_path("health")).json()
    assert noout not in summary["checks"]
    assert summary["muted"] >= 1
    assert check(calamari, noout)["mute"]["since"] is not None

    carried_out(
        calamari, calamari.admin.post(calamari.cluster_path(f"health_check/{noout}/command/unmute"))
    )
    assert not check(calamari, noout)["muted"]
    assert noout not in mutes(calamari)


def test_the_reason_of_a_mute_survives_a_restart(calamari: Calamari, noout: str) -> None:
    path = calamari.cluster_path(f"health_check/{noout}")
    body = {"muted": True, "sticky": True, "reason": "kept on purpose"}
    carried_out(calamari, calamari.admin.patch(path, body))
    seen = check(calamari, noout)["since"]
    calamari.restart("cthulhu")
    row = calamari.wait_for(lambda: check(calamari, noout))
    assert row["mute"]["reason"] == "kept on purpose"
    assert row["since"] == seen


def test_a_mute_made_with_the_ceph_tool_is_shown_without_a_reason(
    calamari: Calamari, noout: str
) -> None:
    calamari.ceph("health", "mute", noout, "10m")
    row = calamari.wait_for(lambda: (c := check(calamari, noout)) and c["muted"] and c)
    assert row["mute"]["user"] is None
    assert row["mute"]["until"] is not None


def test_a_check_that_is_not_raised_can_only_be_muted_sticky(calamari: Calamari) -> None:
    path = calamari.cluster_path("health_check")
    refused = calamari.admin.post(path, {"id": "POOL_FULL", "reason": "expected"})
    assert refused.status_code == 409
    assert refused.json()["field"] == "sticky"
    try:
        carried_out(calamari, calamari.admin.post(path, {"id": "POOL_FULL", "sticky": True}))
        row = check(calamari, "POOL_FULL")
        assert (row["active"], row["muted"], row["severity"]) == (False, True, None)
        assert "POOL_FULL" in mutes(calamari)
    finally:
        calamari.ceph("health", "unmute", "POOL_FULL")
    calamari.wait_for(lambda: check(calamari, "POOL_FULL") is None)


@pytest.mark.parametrize(
    ("body", "field"),
    [
        ({"ttl": 0}, "ttl"),
        ({"ttl": "1h"}, "ttl"),
        ({"sticky": "perhaps"}, "sticky"),
        ({"colour": 1}, "colour"),
    ],
)
def test_a_mute_that_makes_no_sense_is_refused_with_the_field(
    calamari: Calamari, noout: str, body: dict[str, Any], field: str
) -> None:
    path = calamari.cluster_path(f"health_check/{noout}/command/mute")
    reply = calamari.admin.post(path, body)
    assert reply.status_code == 400
    assert field in reply.json()["errors"]


def test_unmuting_what_is_not_muted_changes_nothing(calamari: Calamari, noout: str) -> None:
    path = calamari.cluster_path(f"health_check/{noout}")
    assert calamari.admin.patch(path, {"muted": False}).status_code == 304
    assert calamari.admin.post(f"{path}/command/unmute").status_code == 403
