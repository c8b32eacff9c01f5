"""The guide "The cluster is slow", with a disk that the kernel throttles below a busy cluster."""

from __future__ import annotations

import random
import time
from collections.abc import Iterator
from functools import partial

import pytest

from calamari_agent.protocol.caps import MANAGE
from tests.fixtures.connected import access_to
from tests.fixtures.stack import Calamari
from tests.incidents.faults.seeded import slow_disk
from tests.incidents.lab import Lab, running_lab
from tests.incidents.recording import open_incident
from tests.incidents.trial import LEARNING

from .guide import following, take_picture
from .sites import POOL, rbd

pytestmark = [
    pytest.mark.slow,
    pytest.mark.rotating("ceph20"),
    pytest.mark.alone,
    pytest.mark.timeout(2400),
]

IMAGE = f"{POOL}/db"
STEADY_WRITES = "--io-type=write", "--io-threads=1", "--io-total=1T", "--rbd_qos_iops_limit=10"


@pytest.fixture
def lab(new_path) -> Iterator[Lab]:
    with running_lab(new_path("lab")) as running:
        running.start_client()
        rbd(running.ceph, "create", IMAGE, "--size=64M")
        with running.program("vm", "rbd", "bench", IMAGE, "--rbd_cache=false", *STEADY_WRITES):
            yield running


@pytest.fixture
def site(lab: Lab) -> Calamari:
    """Without agents. The key has the caps that the guide gives it."""
    calamari = lab.calamari("key", agents=False)
    access = access_to(lab.ceph, "manage") | {"mon_host": lab.ceph.spec.mon_address(0)}
    caps = [word for pair in (MANAGE | {"osd": "allow *"}).items() for word in pair]
    lab.ceph.command("auth caps", entity=access["user"], caps=caps)
    assert calamari.admin.post("connection", access | {"name": "prod"}).status_code == 201
    calamari.server.wait_for_cluster(lab.ceph.fsid)
    return calamari


def test_the_guide_finds_the_slow_disk_and_takes_it_out(lab, site, tmp_path):
    section = partial(following, "slow.md", tmp_path, site.server)
    learned_at = time.monotonic() + LEARNING + 30

    with section("If there is no incident") as guide:
        guide.run("calamari rbd top", f"^{IMAGE}", within=120)
        guide.run("calamari usage load", f"^rbd_image +{IMAGE}", keep="^SOURCE.*\n.", within=120)
        guide.run(
            "calamari status",
            r"^PGs +\d+ active\+clean$",
            keep="^(PGs|I/O)",
            status=None,
            within=120,
        )

    time.sleep(max(0, learned_at - time.monotonic()))
    if earlier := open_incident(site):  # a busy machine can cause one
        site.admin.post(site.cluster_path(f"incident/{earlier['id']}/close"))

    with slow_disk(lab, random.Random(0)) as injected:
        (osd,) = injected.osds
        number = site.wait_for(lambda: open_incident(site), 300, 2)["id"]
        incident = {r"\d+$": str(number)}

        with section("Find the cause") as guide:
            slow = rf"I/O is slow.*\n +The suspect is the disk \w+ of osd\.{osd}\b"
            guide.run("calamari status", slow, keep=slow, status=None, within=180)
            guide.run("calamari incident list", rf"^{number} .*osd\.{osd}\b", within=180)
            step = rf"Next step: Mark osd\.{osd} out\n +calamari osd out {osd}$"
            suspect = r"^1\. .*(\n .*)+"
            guide.run("calamari incident show", step, keep=suspect, values=incident, within=300)
            take_picture("slow.png", site.server, f"/cluster/{site.fsid}/health/incident/{number}")
            asked = guide.type(f"calamari osd out {osd} --ask", {"[y/N] ": "n"})
            assert "PGs move" in asked.screen
            assert lab.ceph.command("osd dump")["osds"][osd]["in"]
            marked = rf"osd\.{osd} out: Completed"
            guide.run(
                "calamari osd out",
                marked,
                keep=f"PGs move|fullest|{marked}",
                values={r"\d+$": str(osd)},
            )
        assert not lab.ceph.command("osd dump")["osds"][osd]["in"]

        with section("How to tell that it worked") as guide:
            helped = rf"Mark osd\.{osd} out: The trouble has ended"
            guide.run("calamari incident show", helped, keep=helped, values=incident, within=900)
        assert lab.ceph.command("pg ls-by-osd", osd=osd).get("pg_stats", []) == []
