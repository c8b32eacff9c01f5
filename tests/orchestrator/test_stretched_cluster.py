"""Two sites with data, and an arbiter."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.deployed import declare
from tests.fixtures.rack import Managed, own_rack

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(3600)]


@pytest.fixture(scope="module")
def managed(new_path: NewPath) -> Iterator[Managed]:
    with own_rack(new_path("own"), hosts=5) as made:
        yield made


def test_each_site_has_two_monitors_and_two_copies(managed: Managed) -> None:
    zones = dict(zip(managed.rack.hosts, "aabbc", strict=True))
    wide = declare(
        managed,
        "wide",
        hosts=[{"hostname": name, "location": {"zone": zone}} for name, zone in zones.items()],
        networks={"public": "10.88.0.0/24"},
        mon={"count": 5, "spread": "zone", "arbiter": "c"},
        osds=[{"placement": {"host_pattern": "n[1-4]"}, "data_devices": {"all": True}}],
    )
    wide.wait_until_ready()
    mons = wide.ceph("mon", "dump")
    assert mons["stretch_mode"]
    assert wide.daemon(f"mon.{mons['tiebreaker_mon']}")["host"] == "n5"
    wide.says("osd pool create later 4")
    rule = wide.ceph("osd", "crush", "rule", "dump", "stretch")["rule_id"]
    pools = wide.ceph("osd", "dump")["pools"]
    assert [(pool["size"], pool["crush_rule"]) for pool in pools] == [(4, rule)] * 2
