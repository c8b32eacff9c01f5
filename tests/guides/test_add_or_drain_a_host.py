"""The guide "Add or drain a host", on a cluster that another tool deploys.

test_disks_and_managed_hosts.py follows its other sections.
"""

from __future__ import annotations

import json
from functools import partial

import pytest

from .guide import following
from .sites import connected_cluster, write_image

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(1800)]

COMPLETE = r"(?s)^stage: complete.*^verdict: ok"
PROGRESS = "^(stage|status|verdict):"


def test_a_new_host_takes_the_place_of_an_old_host(new_path, tmp_path):
    """`add_osd` and `stop_daemon` stand for the reader's tool and for systemctl."""
    with connected_cluster(new_path("hosts"), hosts=5, osds=4) as site:
        ceph = site.cluster
        section = partial(following, "add-or-drain-a-host.md", tmp_path, site.server)
        write_image(ceph, "db", "64M")

        def pgs_on(osd):
            return json.loads(ceph.ceph("pg", "ls-by-osd", str(osd), "-f", "json")).get("pg_stats")

        with section("Add a host") as guide:
            guide.run("calamari movement change --new-osds", "Started")
            guide.run(
                "calamari movement show", "awaiting_osds", keep="^(stage|status):", within=180
            )
            new = ceph.add_osd()
            guide.run("calamari movement show", COMPLETE, keep=PROGRESS, within=600)
        assert pgs_on(new)

        with section("Drain a host") as guide:
            guide.run(
                "calamari movement plan",
                r"(?s)^host_verdict: ok.*^refusal: -\nrisks: -",
                keep="^(bytes_to_move|host_verdict|refusal|risks):",
                within=60,
            )
            guide.run("calamari movement change --drain", "Started: Draining node1")
            guide.run("calamari movement show", COMPLETE, keep=PROGRESS, within=600)
            assert not pgs_on(0)
            ceph.stop_daemon("osd.0")
            site.wait_for(lambda: not site.admin.get(site.cluster_path("osd/0")).json()["up"], 120)
            guide.run("calamari osd purge", "Completed", keep="Completed")
            guide.run("calamari crush node remove", "Completed", keep="Completed")

        with section("How to tell that it worked") as guide:
            guide.run("calamari osd tree", r"(?s)\A(?!.*node1).*node5 +0\.\d", keep="^ID|host")
        names = {node["name"] for node in ceph.command("osd tree")["nodes"]}
        assert {"node1", "osd.0", "node5"} & names == {"node5"}
        site.wait_for(lambda: ceph.command("health")["status"] == "HEALTH_OK", 120)
