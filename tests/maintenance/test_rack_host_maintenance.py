"""A host is put to rest and taken back, and one retires."""

from __future__ import annotations

import pytest

from tests.fixtures.deployed import Deployed

pytestmark = [pytest.mark.slow, pytest.mark.rotating]


def states(deployed: Deployed, host: str) -> set[str]:
    return {row["state"] for row in deployed.get("daemon") if row["host"] == host}


def rest(deployed: Deployed, host: str) -> None:
    """Ceph rightly refuses while placement groups peer, as they do in a young cluster."""
    deployed.until(lambda: deployed.admin.post(f"host/{host}/enter_maintenance").status_code == 200)


@pytest.mark.blocking
def test_its_daemons_stop_and_start_again(deployed: Deployed) -> None:
    before = {row["id"] for row in deployed.get("daemon") if row["host"] == "n4"}
    rest(deployed, "n4")
    deployed.wait_until(
        lambda: states(deployed, "n4") == {"stopped"}, lambda: states(deployed, "n4")
    )
    stops = [row["stopped"] for row in deployed.get("daemon?host=n4")]
    assert {(stop["user"], stop["reason"]) for stop in stops} == {("admin", "maintenance")}
    flags = deployed.get("flag")
    assert "noout.host.n4" in {flag["id"] for flag in flags}
    assert deployed.admin.post("host/n4/exit_maintenance").status_code == 200
    deployed.wait_until_settled()
    assert {row["id"] for row in deployed.get("daemon") if row["host"] == "n4"} == before


def test_a_second_host_may_not_rest_when_data_would_be_missing(deployed: Deployed) -> None:
    rest(deployed, "n1")
    reply = deployed.admin.post("host/n2/enter_maintenance")
    assert deployed.admin.post("host/n1/exit_maintenance").status_code == 200
    assert reply.status_code == 409, reply.text
    deployed.wait_until_settled()
