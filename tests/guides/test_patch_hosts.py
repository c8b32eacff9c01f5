"""The guide "Patch the hosts". Its hosts have no SSH server and no packages, so a script stands for
`ssh`: it checks the syntax of its input, and then kills and restarts the host's real daemons."""

from __future__ import annotations

import shlex
import sys

import pytest

from tests.container.shipped import block_with
from tests.maintenance.test_patching_by_key import REBOOT

from .guide import following
from .sites import connected_cluster, write_image

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(2400)]

BACK = "The host is back"
STEPS = f"flag noout|another manager|may go down|{BACK}"


def test_the_guide_reboots_each_host_and_leaves_no_flag(new_path, tmp_path):
    with (
        connected_cluster(new_path("patch")) as site,
        following("patch-hosts.md", tmp_path, site.server) as guide,
    ):
        ceph = site.cluster
        write_image(ceph, "db", "64M")
        reboot = shlex.join([sys.executable, "-c", REBOOT, str(ceph.directory)])
        guide.provide("ssh", f'sh -n && {reboot} "${{1#root@}}" >/dev/null 2>&1 && exit 255')
        assert guide.type(block_with("docs/guides/patch-hosts.md", "patch.sh")).status == 0
        before = ceph.pids()

        guide.run("calamari server list", r"(?s)node1.*node2.*node3", within=60)
        guide.run(
            "calamari host with node1", f"(?s)node1 may go down.*{BACK}", keep=STEPS, timeout=600
        )
        guide.run(
            "for host in",
            f"(?s)node3 may go down.*{BACK}",
            keep=f"may go down|{BACK}",
            timeout=1200,
        )
        guide.run("calamari reservation list", r"(?s)(complete.*){3}")

        assert all(pid not in (None, before[name]) for name, pid in ceph.pids().items())
        assert ceph.command("osd dump")["crush_node_flags"] == {}
