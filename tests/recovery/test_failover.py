"""A failover works while the first site is dead, even after a restart, and a failback keeps both sides' writes."""

from __future__ import annotations

import time

import pytest

from tests.fixtures.mirrored_images import mirrored_images, once, wait_for_copies
from tests.fixtures.two_sites import POOL, peer, two_sites

from .history import epoch
from .plans import Plan
from .site_loss import Client

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(1200)]

SPECS = [f"{POOL}/disk-{number}" for number in range(5)]
UNMIRRORED = f"{POOL}/forgotten"
OF_CSI = f"{POOL}/csi-vol-0f8fad5b-d9cb-469f-a165-70867728950e"


def test_the_site_is_lost_and_returns(new_path):
    with two_sites(new_path("sites")) as (berlin, munich):
        server = berlin.server
        peer(berlin, munich)
        mirrored_images(berlin, munich, [*SPECS, OF_CSI])
        once(berlin, "create", [UNMIRRORED], 1 << 20)
        plan = Plan.create(berlin, munich)
        assert UNMIRRORED in plan.check()["not_mirrored"]["reason"]
        refused = plan.post("failover").json()
        assert "two_primaries" in [risk["code"] for risk in refused["risks"]]
        written_at = once(berlin, "write", SPECS, 1)
        server.wait_for(lambda: plan.check()["age"]["state"] == "ok", 60, 2)
        time.sleep(12)  # cthulhu stores what it has read every ten seconds
        berlin.lose()
        server.restart("cthulhu", 9)
        munich.wait_for_contact()

        assert plan.post("switch").status_code == 503
        assert plan.check()["contact"]["state"] == "unknown"
        preview = plan.post("preview", kind="failover").json()
        steps = {step["id"]: step for step in preview["images"]}
        assert (preview["to"], steps[UNMIRRORED]["stage"]) == (munich.fsid, "skipped")
        assert steps[OF_CSI]["status"] == "ceph-csi replicates it itself"
        assert all(0 < epoch(steps[spec]["lost_since"]) <= written_at[spec] for spec in SPECS)
        assert [risk["code"] for risk in preview["risks"]] == ["left_behind", "writes_lost"]
        assert plan.post("failover").status_code == 409
        accepted = [entry for risk in preview["risks"] for entry in risk["accept"]]
        assert plan.run("failover", accept_risks=accepted)["state"] == "complete"
        once(munich, "write", SPECS, 2)
        assert once(munich, "is_primary", [OF_CSI]) == {OF_CSI: False}

        berlin.come_back()
        berlin.start_mirror()
        server.wait_for(lambda: plan.check()["copies"]["state"] == "error", 120, 2)
        assert "left_behind" in [risk["code"] for risk in plan.post("switch").json()["risks"]]
        wrong_way = plan.post("failback", to="munich").json()
        assert "discards_newest" in [risk["code"] for risk in wrong_way["risks"]]
        server.wait_for(lambda: not plan.post("preview", kind="failback").json()["risks"], 90, 2)
        row = plan.run("failback", 600)
        assert once(berlin, "records", SPECS) == {spec: [0, 2] for spec in SPECS}
        assert once(munich, "is_primary", SPECS) == dict.fromkeys(SPECS, False)
        kept = [step["kept_as"] for step in row["images"] if step["id"] in SPECS]
        assert once(berlin, "records", kept) == {spec: [0, 1] for spec in kept}


def test_a_site_is_lost_in_the_middle_of_a_copy(new_path):
    """Ceph's own forced promotion then waits for ever for rbd-mirror, which waits for its peer."""

    def half_copied():
        listings = {spec: munich.rbd_json("snap", "ls", "--all", spec) for spec in SPECS}
        return [spec for spec in SPECS if not listings[spec][-1]["namespace"]["complete"]]

    with two_sites(new_path("sites")) as (berlin, munich):
        peer(berlin, munich)
        for site in (berlin, munich):
            site.ceph.ceph("osd", "pool", "create", "data", "1")
            site.rbd("pool", "init", "data")
        for spec in SPECS:
            berlin.rbd("create", "--size=1M", "--data-pool=data", "--image-feature=layering", spec)
        once(berlin, "write", SPECS, 0)
        once(berlin, "mirror", SPECS)
        wait_for_copies(berlin, munich, SPECS)
        berlin.server.wait_for(lambda: not half_copied(), 60, 1)
        plan = Plan.create(berlin, munich)
        once(berlin, "write", SPECS, 1)
        # The data pool stops first, so that each copy begins and cannot end
        for setting in ("size", "min_size"):
            berlin.ceph.ceph("osd", "pool", "set", "data", setting, "2")
        berlin.server.wait_for(lambda: "peered" in berlin.ceph.ceph("pg", "stat"), 60, 1)
        once(berlin, "snapshot", SPECS)
        berlin.server.wait_for(lambda: half_copied() == SPECS, 60, 1)
        berlin.lose()
        berlin.server.wait_for(lambda: plan.check()["contact"]["state"] != "ok", 120, 2)
        # This stands for a build of rbd-mirror that writes into its incomplete snapshot
        with Client(munich) as client:
            client("write_into_last_snapshot", SPECS[0].removeprefix(f"{POOL}/"), "data")

        assert plan.run("failover", 120, accept_risks=["writes_lost"])["state"] == "complete"
        assert set(once(munich, "is_primary", SPECS).values()) == {True}
        assert once(munich, "records", SPECS) == {spec: [0] for spec in SPECS}

        berlin.ceph.start_daemons()
        berlin.ceph.ceph("osd", "pool", "set", "data", "min_size", "1")
        berlin.start_mirror()
        mirrored_images(berlin, munich, [f"{POOL}/later"])


def test_the_checkup_warns_of_cephs_promotion_and_a_size_without_its_data_is_taken_back(new_path):
    spec = SPECS[0]
    with two_sites(new_path("sites")) as (berlin, munich), Client(munich) as client:
        peer(berlin, munich)
        mirrored_images(berlin, munich, [spec], 8 << 20)
        once(berlin, "write", [spec], 12_000)
        wait_for_copies(berlin, munich, [spec])
        mirrored_images(berlin, munich, SPECS[1:2])  # a new copy makes the checkup look again
        path = munich.path("finding?check=forced_promotion_loses_more")
        (finding,) = munich.server.wait_for(lambda: munich.server.admin.rows(path), 150, 2)
        assert "lack their last interval" in str(finding)
        plan = Plan.create(berlin, munich)
        wanted = berlin.checksum(spec)
        berlin.lose()
        # This stands for a loss between two steps of rbd-mirror, which are milliseconds apart
        client("call_class", spec.removeprefix(f"{POOL}/"), ["set_size", 1 << 20])
        assert plan.run("failover", accept_risks=["writes_lost"])["state"] == "complete"
        assert munich.checksum(spec) == wanted
