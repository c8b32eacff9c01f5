"""The cluster of the tutorial, which was made while cthulhu and a minion were killed."""

from __future__ import annotations

import pytest

from tests.fixtures.deployed import Deployed, tutorial

pytestmark = [pytest.mark.slow, pytest.mark.rotating]


@pytest.mark.smoke
def test_it_is_ready_and_each_step_of_its_plan_is_done(deployed: Deployed) -> None:
    deployed.wait_until_ready()
    assert all(step["done"] for step in deployed.declared()["plan"])
    first = deployed.admin.get("cluster_spec/lab/history").json()[-1]["plan"]
    (planned,) = [step["host"] for step in first if step["service"] == "mds.home"]
    assert f"Deploying mds.home.{planned} on {planned}" in deployed.headlines()
    holding = {each["type"] for each in deployed.declared()["conditions"] if each["holds"]}
    assert holding == {"Ready", "Connected", "MonsReady", "MgrReady", "OsdsReady", "ServicesReady"}


def test_the_checkup_finds_nothing_that_calamari_has_chosen(deployed: Deployed) -> None:
    """The release is this machine's choice. Buckets are checked only once they have been listed."""

    def unchecked() -> dict[str, str]:
        rows = deployed.get("checkup")
        return {it["id"]: it["note"] for it in rows if it["state"] == "not_checked"}

    def found() -> dict[str, str]:
        rows = [it for it in deployed.get("finding") if not it["check"].startswith("release_")]
        return {it["check"]: it["evidence"] for it in rows}

    deployed.wait_until(lambda: unchecked().keys() <= {"public_bucket"}, unchecked, 60)
    deployed.wait_until(lambda: not found(), found, 60)


def test_drift_is_reported_or_repaired_and_there_is_a_way_back(deployed: Deployed) -> None:
    def value() -> str:
        return deployed.says("config get osd osd_max_scrubs").strip()

    version, default = deployed.declared()["version"], value()
    (step,) = deployed.change(config={"osd": {"osd max scrubs": 5}})
    assert step["headline"] == "Set osd_max_scrubs of osd"
    deployed.wait_until_ready()
    deployed.says("config set osd osd_max_scrubs 9")
    deployed.until(lambda: "osd_max_scrubs" in str(deployed.declared()["drift"]))
    assert value() == "9"
    deployed.change(drift="repair")
    deployed.until(lambda: value() == "5")
    assert (
        "+drift: repair" in deployed.admin.get("cluster_spec/lab/history").json()[0]["difference"]
    )
    assert deployed.admin.post("cluster_spec/lab/revert", {"version": version}).status_code == 200
    deployed.until(lambda: value() == default)
    assert deployed.admin.put("cluster_spec/lab", {"document": tutorial()[0]}).status_code == 304


def test_an_older_ceph_is_refused(orch: Deployed) -> None:
    assert "cannot go back" in orch.refuses("orch upgrade start --ceph-version 15.2.17")
