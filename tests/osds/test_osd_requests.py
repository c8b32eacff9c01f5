"""OSDs and the OSD flags are changed through the REST API on a real cluster."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest

from tests.fixtures.changes import carried_out, ceph_json, ceph_osd, wait_until_it_knows_enough
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20")]


@pytest.fixture(autouse=True)
def _as_it_was(calamari: Calamari) -> Iterator[None]:
    wait_until_it_knows_enough(calamari)
    yield
    with calamari.cluster.commands() as command:
        command("osd reweight", id=0, weight=1.0)
        command("osd in", ids=["0"])
        for flag in ("noout", "nodeep-scrub", "pause"):
            command("osd unset", key=flag)
    calamari.cluster.wait_for_health()


def change(calamari: Calamari, **attributes: Any) -> dict[str, Any]:
    """Change OSD 0 and return it as a GET right after the completion shows it."""
    path = calamari.cluster_path("osd/0")
    carried_out(calamari, calamari.admin.patch(path, attributes))
    row: dict[str, Any] = calamari.admin.get(path).json()
    assert calamari.admin.patch(path, attributes).status_code == 304 or attributes == {"up": False}
    return row


@pytest.mark.smoke
def test_an_osd_is_marked_out_and_in_again(calamari: Calamari) -> None:
    assert change(calamari, **{"in": False}, accept_risks=["never_clean"])["in"] is False
    assert ceph_osd(calamari, 0)["in"] == 0
    assert change(calamari, **{"in": True})["in"] is True
    assert ceph_osd(calamari, 0)["in"] == 1


def test_an_osd_is_reweighted(calamari: Calamari) -> None:
    assert change(calamari, reweight=0.3)["reweight"] == pytest.approx(0.3, abs=1e-4)
    assert ceph_osd(calamari, 0)["weight"] == pytest.approx(0.3, abs=1e-4)


def test_an_osd_that_is_marked_down_comes_up_by_itself(calamari: Calamari) -> None:
    before = ceph_osd(calamari, 0)["down_at"]
    change(calamari, up=False)
    assert ceph_osd(calamari, 0)["down_at"] > before
    calamari.wait_for(lambda: calamari.admin.get(calamari.cluster_path("osd/0")).json()["up"], 60)


@pytest.mark.parametrize("command", ["scrub", "deep_scrub", "repair"])
def test_a_command_is_carried_out_by_the_osd(calamari: Calamari, command: str) -> None:
    path = calamari.cluster_path(f"osd/0/command/{command}")
    assert calamari.admin.get(path).json() == {"valid": True}
    row = carried_out(calamari, calamari.admin.post(path))
    assert row["headline"] == f"Initiating {command.replace('_', ' ')} on ceph-osd.0"


def test_flags_are_set_and_unset(calamari: Calamari) -> None:
    path = calamari.cluster_path("osd_config")
    body = {"noout": True, "nodeep-scrub": True, "pause": True}
    carried_out(calamari, calamari.admin.patch(path, body | {"accept_risks": ["io_blocked"]}))
    shown = calamari.admin.get(path).json()
    assert {name for name, value in shown.items() if value} == set(body)
    flags = set(ceph_json(calamari, "osd", "dump")["flags_set"])
    assert {"noout", "nodeep-scrub", "pauserd", "pausewr"} <= flags
    assert calamari.admin.patch(path, body).status_code == 304
    carried_out(calamari, calamari.admin.patch(path, dict.fromkeys(body, False)))
    assert not any(calamari.admin.get(path).json().values())
    flags = set(ceph_json(calamari, "osd", "dump")["flags_set"])
    assert flags.isdisjoint({"noout", "nodeep-scrub", "pauserd", "pausewr"})
