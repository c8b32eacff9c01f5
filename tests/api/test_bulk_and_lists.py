"""Several changes in one call, and lists in pages, on the real cluster."""

from __future__ import annotations

import json

import pytest

from tests.fixtures.changes import put_back
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.smoke, pytest.mark.rotating("ceph20")]


def weights(calamari: Calamari) -> dict[int, float]:
    dump = json.loads(calamari.ceph("osd", "dump", "--format=json"))
    return {osd["osd"]: round(osd["weight"], 3) for osd in dump["osds"]}


def test_osds_are_reweighted_by_one_call_and_each_outcome_is_told(calamari: Calamari) -> None:
    changes = [
        {"id": 0, "reweight": 0.9},
        {"id": 1, "reweight": 0.8},
        {"id": 2, "reweight": 1.0},
        {"id": 99, "reweight": 0.5},
    ]
    try:
        reply = calamari.admin.patch(calamari.cluster_path("osd"), changes)
        assert reply.status_code == 202
        summary = reply.json()
        assert [row["status"] for row in summary["results"]] == [202, 202, 304, 404]
        assert (summary["accepted"], summary["unchanged"], summary["failed"]) == (2, 1, 1)
        for row in summary["results"][:2]:
            assert not calamari.wait_for_request(row["request_id"])["error"]
        assert weights(calamari) == {0: 0.9, 1: 0.8, 2: 1.0}
        path = calamari.cluster_path("osd?reweight__lt=1&sort=reweight&fields=id,reweight")
        listed = calamari.wait_for(
            lambda: len(rows := calamari.admin.get(path).json()) == 2 and rows, timeout=20
        )
        assert [(row["id"], round(row["reweight"], 3)) for row in listed] == [(1, 0.8), (0, 0.9)]
    finally:
        for osd in ("0", "1"):
            calamari.ceph("osd", "reweight", osd, "1")


def test_a_list_can_be_read_page_by_page(calamari: Calamari) -> None:
    whole = [row["key"] for row in calamari.admin.get(calamari.cluster_path("config")).json()]
    seen: list[str] = []
    url = calamari.cluster_path("config?limit=500&fields=key")
    while url:
        page = calamari.admin.get(url).json()
        assert page["count"] == len(whole)
        seen += [row["key"] for row in page["results"]]
        url = (page["next"] or "").replace(calamari.url, "")
    assert seen == whole


def test_events_are_read_by_cursor_while_new_ones_come(calamari: Calamari) -> None:
    first = calamari.admin.get("event?limit=2").json()
    url = calamari.cluster_path("osd_config")
    try:
        accepted = calamari.admin.patch(url, {"noscrub": True}).json()
        calamari.wait_for_request(accepted["request_id"])
        newest = calamari.admin.get("event?limit=1").json()["results"][0]["id"]
        assert newest > first["results"][0]["id"]
        older = calamari.admin.get(first["next"].replace(calamari.url, "")).json()["results"]
        assert older[0]["id"] < first["results"][-1]["id"]
    finally:
        put_back(calamari, url, {"noscrub": False})
