"""A drain and a maintenance go by what a host really runs. The hosts are scripted."""

from __future__ import annotations

import pytest

from cthulhu.errors import Conflict
from tests.fixtures.orchestrator.model import FSID
from tests.fixtures.service.fake_hosts import FakeHosts, wait_for

pytestmark = pytest.mark.thorough


@pytest.fixture(autouse=True)
def _osds(there: FakeHosts) -> None:
    """osd.0 on n2, and osd.1 on n3."""
    for number, host in enumerate(("n2", "n3")):
        there.service.write("POST", f"disk/{host}:sdb/command/make_osd", FSID)
        wait_for(lambda number=number: number in there.model.osds)
        wait_for(lambda: not there.service.get(f"orchestrator/{FSID}")["working"])


def test_a_drain_takes_the_osds_that_the_host_runs_and_not_those_of_its_bucket(
    there: FakeHosts,
) -> None:
    there.manager.orchestrator.reconciler(FSID).stop()
    there.model.osds[0]["host"], there.model.osds[1]["host"] = "n1", "n2"
    there.send_maps()
    there.service.write("POST", "host/n2/command/drain")
    assert [each.osd_id for each in there.manager.orchestrator.desired.removals(FSID)] == [0]


def test_no_drain_begins_while_the_osds_are_not_known(there: FakeHosts) -> None:
    there.service.write("DELETE", f"cluster/{FSID}")
    with pytest.raises(Conflict, match="The OSDs of n2 are not known"):
        there.service.write("POST", "host/n2/command/drain")
    assert there.service.get("host/n2")["status"] == "ok"


def test_a_host_in_maintenance_names_its_daemons_until_they_have_stopped(there: FakeHosts) -> None:
    there.service.write("PATCH", f"orchestrator/{FSID}", paused=True)
    there.service.write("POST", "host/n2/command/enter_maintenance")
    row = there.service.get("host/n2")
    assert (row["status"], row["still_running"]) == ("maintenance", ["osd.0"])
    assert "Do not switch it off yet" in row["why"]
