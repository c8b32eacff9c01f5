"""The guide "Upgrade Ceph", from Ceph 18 to 20 by Debian's packages, on three managed hosts."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.fixtures.deployed import Deployed, declare
from tests.fixtures.packages import offer
from tests.fixtures.rack import own_rack
from tests.upgrades.test_upgrade import PACKAGES, upgrade
from tests.upgrades.test_upgrade_of_keys import NEW, OLD, go_on_until, key_types, offer_ceph_18

from .guide import following

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(3600)]

DOCUMENT = {
    "hosts": ["n1", "n2", "n3"],
    "ceph_version": OLD,
    "mon": {"count": 3},
    "mgr": {"count": 2},
    "osds": [{"data_devices": {"all": True}}],
    "config": {"mon": {"mon_data_avail_warn": 2}},
}


@pytest.fixture
def prod(new_path) -> Iterator[Deployed]:
    with own_rack(new_path("own"), hosts=3) as managed:
        offer_ceph_18(managed)
        deployed = declare(managed, "prod", **DOCUMENT)
        deployed.wait_until_settled(1500)
        deployed.until(lambda: deployed.ceph("osd", "stat")["num_up_osds"] == 3)
        deployed.says("osd pool create vms 8")
        deployed.says("osd pool application enable vms rbd")
        yield deployed


def test_the_guide_upgrades_all_daemons(prod, tmp_path):
    with following("upgrade-ceph.md", tmp_path, prod.managed.server) as guide:
        guide.run("calamari status", "HEALTH_OK", keep="^Health", within=300)
        advice = r"^WARNING: This release.*\n.*Upgrade to"
        guide.run("calamari checkup", advice, keep=advice, within=300)

        offer(prod.hosts.values(), *PACKAGES, suite="forky")
        offered = rf"^{NEW} +all hosts +allowed"
        guide.run("calamari upgrade ls", offered, within=300)
        guide.run("calamari upgrade start", f"To Ceph {NEW}: 0 done, 8 left")

        go_on_until(prod, lambda: upgrade(prod)["done"] >= 1)
        # A manager that respawns while its packages are being replaced fails for some seconds
        guide.run("calamari upgrade status", r"[1-7] done, [1-7] left(?!.*has failed)", within=120)
        guide.run("calamari upgrade pause", "Paused")
        assert upgrade(prod)["paused"]
        guide.run("calamari upgrade resume", r"left\.$")

        go_on_until(prod, lambda: upgrade(prod)["phase"] == "keys")
        guide.run("calamari upgrade status", "keys rotated")

        go_on_until(prod, lambda: upgrade(prod) is None)
        guide.run("calamari upgrade status", "No upgrade is in progress")
        overall = rf'"overall": {{\n.*{NEW}.*: 8$'
        guide.run("calamari ceph versions", overall, keep=overall, within=120)
        only_keys = r"^Health +HEALTH_WARN\n( +AUTH_INSECURE.*\n)+(Monitors|…)"
        guide.run("calamari status", only_keys, keep="^Health|^ +AUTH_INSECURE", within=300)

        assert all(NEW in version for version in prod.ceph("versions")["overall"])
        assert prod.ceph("osd", "dump")["require_osd_release"] == "tentacle"
        assert key_types(prod)["osd.0"] == "aes256k"
