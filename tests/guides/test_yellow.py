"""The guide "The cluster is yellow", with a dead OSD, a forgotten flag and an old crash report."""

from __future__ import annotations

import pytest

from tests.fixtures.lived_in import post_crash

from .guide import following, take_picture
from .sites import connected_cluster, write_image

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(1200)]

DONE = "Completed successfully"
ATTENTION = r"^Verdict.*\nAttention.*\n(  .*\n)*"
ONLY_CHECKS = r"^Attention warning  .*\((OSDMAP_FLAGS|RECENT_CRASH)\)"


def test_the_guide_leads_back_to_health(new_path, tmp_path):
    with (
        connected_cluster(new_path("yellow"), hosts=4, osds=4) as site,
        following("yellow.md", tmp_path, site.server) as guide,
    ):
        ceph = site.cluster
        write_image(ceph, "db", "64M")
        crash = post_crash(ceph, "osd.2", days_ago=5)
        site.ceph("osd", "set", "noout")
        ceph.kill_daemon("osd.3")

        step = r"(?s)Waiting does not help\. Start osd\.3.*RECENT_CRASH"
        guide.run("calamari status", step, keep=ATTENTION, within=120)
        take_picture("yellow.png", site.server, f"/cluster/{site.fsid}", height=570)
        ceph.start_daemon("osd.3")
        guide.run("calamari status", ONLY_CHECKS, keep=ATTENTION, within=240)
        guide.run("calamari health check explanation", "flag")
        guide.run("calamari flag unset", DONE, keep=DONE)
        guide.run("calamari crash list", r"osd\.2")
        guide.run("calamari crash archive", DONE, keep=DONE, values={r"\S+$": crash})
        healthy = r"(?s)^Verdict +ok.*\nRisks +1 .*HEALTH_OK"
        guide.run(
            "calamari status", healthy, keep=f"{ATTENTION}|^(Verdict|Risks|Health) ", within=240
        )
        assert ceph.command("health")["status"] == "HEALTH_OK"
