"""The cluster of the tutorial, which was made while cthulhu and a minion were killed."""

from __future__ import annotations

import pytest

from tests.fixtures.grown import Grown, tutorial

pytestmark = pytest.mark.slow


def test_it_is_ready_and_each_step_of_its_plan_is_done(grown: Grown) -> None:
    grown.wait_until_ready()
    assert all(step["done"] for step in grown.declared()["plan"])
    first = grown.admin.get("cluster_spec/lab/history").json()[-1]["plan"]
    (planned,) = [step["host"] for step in first if step["service"] == "mds.home"]
    assert f"Deploying mds.home.{planned} on {planned}" in grown.headlines()
    holding = {each["type"] for each in grown.declared()["conditions"] if each["holds"]}
    assert holding == {"Ready", "Connected", "MonsReady", "MgrReady", "OsdsReady", "ServicesReady"}


def test_drift_is_reported_or_repaired_and_there_is_a_way_back(grown: Grown) -> None:
    def value() -> str:
        return grown.says("config get osd osd_max_scrubs").strip()

    version, default = grown.declared()["version"], value()
    (step,) = grown.change(config={"osd": {"osd max scrubs": 5}})
    assert step["headline"] == "Set osd_max_scrubs of osd"
    grown.wait_until_ready()
    grown.says("config set osd osd_max_scrubs 9")
    grown.until(lambda: "osd_max_scrubs" in str(grown.declared()["drift"]))
    assert value() == "9"
    grown.change(drift="repair")
    grown.until(lambda: value() == "5")
    assert "+drift: repair" in grown.admin.get("cluster_spec/lab/history").json()[0]["difference"]
    assert grown.admin.post("cluster_spec/lab/revert", {"version": version}).status_code == 200
    grown.until(lambda: value() == default)
    assert grown.admin.put("cluster_spec/lab", {"document": tutorial()[0]}).status_code == 304


def test_an_older_ceph_is_refused(orch: Grown) -> None:
    assert "cannot go back" in orch.refuses("orch upgrade start --ceph-version 15.2.17")
