"""A host is put to rest and taken back, and one retires."""

from __future__ import annotations

import pytest

from tests.fixtures.grown import Grown

pytestmark = pytest.mark.slow


def states(grown: Grown, host: str) -> set[str]:
    return {row["state"] for row in grown.get("daemon") if row["host"] == host}


def rest(grown: Grown, host: str) -> None:
    """Ceph rightly refuses while placement groups peer, as they do in a young cluster."""
    grown.until(lambda: grown.admin.post(f"host/{host}/enter_maintenance").status_code == 200)


def test_its_daemons_stop_and_start_again(grown: Grown) -> None:
    before = {row["id"] for row in grown.get("daemon") if row["host"] == "n4"}
    rest(grown, "n4")
    grown.wait_until(lambda: states(grown, "n4") == {"stopped"}, lambda: states(grown, "n4"))
    stops = [row["stopped"] for row in grown.get("daemon?host=n4")]
    assert {(stop["user"], stop["reason"]) for stop in stops} == {("admin", "maintenance")}
    flags = grown.get("flag")
    assert "noout.host.n4" in {flag["id"] for flag in flags}
    assert grown.admin.post("host/n4/exit_maintenance").status_code == 200
    grown.wait_until_settled()
    assert {row["id"] for row in grown.get("daemon") if row["host"] == "n4"} == before


@pytest.mark.long
def test_a_second_host_may_not_rest_when_data_would_be_missing(grown: Grown) -> None:
    rest(grown, "n1")
    reply = grown.admin.post("host/n2/enter_maintenance")
    assert grown.admin.post("host/n1/exit_maintenance").status_code == 200
    assert reply.status_code == 409, reply.text
    grown.wait_until_settled()
