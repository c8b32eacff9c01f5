"""The guide "The cluster is full". The ratios are lowered, so that a few hundred MiB fill it."""

from __future__ import annotations

import re

import pytest

from .guide import following
from .sites import POOL, connected_cluster, rbd, write_image

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(1500)]

RATIOS = {"nearfull": 0.05, "backfillfull": 0.055, "full": 0.06}
DONE = "Completed successfully"
OBJECTS = r"^(rbd|trash): .*\n(  .*\n)*"
FIRST_ENTRY = r"^Verdict.*\nAttention.*\n( {12}.*\n)*"


def test_the_guide_lets_clients_write_again(new_path, tmp_path):
    with (
        connected_cluster(new_path("full"), "storage") as site,
        following("full.md", tmp_path, site.server) as guide,
    ):
        ceph = site.cluster
        for name, size in (("db", "60M"), ("scratch", "300M"), ("old-vm", "40M")):
            write_image(ceph, name, size)
        rbd(ceph, "trash", "move", f"{POOL}/old-vm")
        for name, ratio in RATIOS.items():
            ceph.command(f"osd set-{name}-ratio", ratio=ratio)

        blocked = r"(?s)I/O is blocked.*Can be freed now.*scratch"
        guide.run("calamari status", blocked, keep=FIRST_ENTRY, status=None, within=180)
        usage = guide.run(
            "calamari usage pool", r"\$ calamari rbd trash purge", keep=OBJECTS, within=60
        )
        (trashed,) = re.findall(r"trash purge (\S+)", usage)
        guide.run("calamari rbd trash purge", DONE, keep=DONE, values={r"\S+$": trashed})
        guide.run("calamari full-ratio raise", DONE, keep=DONE)
        guide.run("calamari rbd remove", DONE, keep=DONE)
        site.wait_for(lambda: not site.admin.rows(site.cluster_path("raised_ratio")), 240, 2)
        healthy = r"(?s)^Verdict +ok.*can still be written"
        guide.run("calamari status", healthy, keep="^(Verdict|Space) ", within=240)

        assert ceph.command("osd dump")["full_ratio"] == pytest.approx(RATIOS["full"])
        write_image(ceph, "new", "4M")
