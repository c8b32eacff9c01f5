"""A map of many OSDs held by a real monitor, with real placement groups (here a smaller one)."""

from __future__ import annotations

import pytest

from calamari_demo import ports
from calamari_demo.big_cluster import create_big_cluster
from tests.fixtures.ceph import NewPath
from tests.fixtures.sandbox import BAND

pytestmark = [pytest.mark.slow, pytest.mark.rotating]


def test_thousands_of_osds_are_up_beside_real_ones_that_serve_all_placement_groups(
    new_path: NewPath,
) -> None:
    band = ports.claim_band(BAND)
    cluster = create_big_cluster(
        new_path("big"), band.start, osds=2000, placement_groups=256, real_osds=3
    )
    with cluster.commands() as command:
        osds = command("osd dump")["osds"]
        assert len(osds) == 2003
        assert all(osd["up"] and osd["in"] for osd in osds)
        # The mgr may have made its own pool, of one placement group, in the meantime.
        assert command.mgr("pg stat")["pg_summary"]["num_pgs"] in (256, 257)
        command("osd out", ids=["7"])
        assert command("osd dump")["osds"][7]["in"] == 0
    cluster.destroy()
    band.release()
