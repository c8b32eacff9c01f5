"""The README's first look at a saved report, of a cluster that has lost a host."""

from __future__ import annotations

import sys

import pytest

from calamari_demo import processes

from .guide import following
from .sites import POOL, cluster, write_image

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(900)]


def test_the_report_shows_the_lost_host_and_a_risk(new_path, tmp_path):
    (tmp_path / ".venv").symlink_to(sys.prefix)
    with (
        cluster(new_path("ceph"), osds=6) as ceph,
        following("../../README.md", tmp_path, None) as guide,
    ):
        guide.environment["CEPH_CONF"] = str(ceph.conf)
        write_image(ceph, "db", "64M")
        ceph.command("osd pool set", pool=POOL, var="min_size", val="1")
        for osd in ("osd.2", "osd.5"):
            ceph.kill_daemon(osd)
        assert processes.wait_until(lambda: "PG_DEGRADED" in ceph.command("health")["checks"], 120)

        guide.run("ceph report", r"^report \d+")
        guide.run(
            ".venv/bin/calamari status",
            r"(?s)on node3 are down.*accepts writes without redundancy",
            keep=r"^(Verdict|Attention|Risks) .*\n(  .*\n)*",
        )
