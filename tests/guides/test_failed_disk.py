"""The guide "A disk has failed", on a cluster that another tool deploys.

test_disks_and_managed_hosts.py follows its other sections.
"""

from __future__ import annotations

import pytest

from .guide import following
from .sites import connected_cluster, write_image

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(1200)]

SECTION = "If another tool deploys the OSDs"


def test_the_osd_comes_back_with_its_id(new_path, tmp_path):
    """The OSDs have files for disks, so `add_osd` stands for ceph-volume."""
    with (
        connected_cluster(new_path("disk"), hosts=4, osds=4) as site,
        following("failed-disk.md", tmp_path, site.server, SECTION) as guide,
    ):
        ceph = site.cluster

        def osd():
            return ceph.command("osd dump")["osds"][3]

        write_image(ceph, "db", "64M")
        old = osd()["uuid"]
        ceph.kill_daemon("osd.3")
        site.wait_for(lambda: not site.admin.get(site.cluster_path("osd/3")).json()["up"], 120)

        early = guide.type("calamari osd destroy 3 --confirm 3", {"[y/N] ": "n"})
        assert "[y/N]" in early.screen, early.screen
        assert "destroyed" not in osd()["state"]

        guide.run("calamari osd out", "out: Completed", keep="PGs move|Completed")
        guide.run("calamari osd safe-to-destroy", "^safe: yes", keep="^(osds|safe):", within=300)
        guide.run("calamari osd destroy", "Completed", keep="Completed")
        assert "destroyed" in osd()["state"]

        ceph.add_osd(3)
        ceph.wait_for_health()
        assert (osd()["up"], osd()["in"]) == (1, 1)
        assert osd()["uuid"] != old
        site.wait_for(lambda: "4 of 4 up, 4 in" in guide.type("calamari status").screen, 60)
