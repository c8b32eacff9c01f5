"""Three clusters, two of them on one host: they mirror each other, and none waits for another."""

from __future__ import annotations

import json
import statistics
import time
from collections.abc import Iterator

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.deployed import Deployed, declare
from tests.fixtures.packages import offer
from tests.fixtures.rack import Managed, own_rack

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(3600)]


@pytest.fixture(scope="module")
def managed(new_path: NewPath) -> Iterator[Managed]:
    with own_rack(new_path("own"), hosts=2, disks=2) as made:
        yield made


SMALL = {"global": {"osd_pool_default_size": 1, "mon_warn_on_pool_no_redundancy": False}}


@pytest.fixture(scope="module")
def clusters(managed: Managed) -> list[Deployed]:
    made = [
        declare(
            managed,
            name,
            hosts=["n1"],
            mon={"count": 1},
            config=SMALL,
            osds=[{"data_devices": {"paths": [disk]}}],
        )
        for name, disk in zip(("east", "west"), managed.rack.hosts["n1"].disks, strict=True)
    ]
    fsid = managed.server.ctl("cluster", "create", "n2").stdout.split()[-1]
    managed.wait_for(lambda: managed.admin.get(f"cluster/{fsid}/mon").status_code == 200, 60)
    managed.server.ctl("declared", "adopt", "third", "--cluster", fsid)
    made.append(Deployed(managed, "third"))
    for each in made:
        each.wait_until_ready()
    return made


def run(cluster: Deployed, program: str, *words: str, **more: object) -> str:
    host = cluster.hosts["n1"]
    name = cluster.fsid if cluster.fsid in host.run("ls", "/etc/ceph").stdout else "ceph"
    return host.run(program, "--cluster", name, *words, **more).stdout


def test_frozen_hosts_of_one_do_not_slow_the_others_down(clusters: list[Deployed]) -> None:
    seconds: dict[bool, list[float]] = {False: [], True: []}
    third = clusters[2]
    for turn in range(40):
        frozen, cluster = bool(turn // 10 % 2), clusters[turn % 2]
        (third.hosts["n2"].freeze if frozen else third.hosts["n2"].thaw)()
        config = {**SMALL, "osd": {"osd_max_backfills": turn + 2}}
        if frozen:
            third.change(config=config)
        before, began = cluster.get("request?page_size=1")["count"], time.monotonic()
        cluster.change(config=config)
        cluster.managed.wait_for(
            lambda it=cluster, n=before: it.get("request?page_size=1")["count"] > n, interval=0.005
        )
        seconds[frozen].append(time.monotonic() - began)
        cluster.wait_until_ready()
    third.hosts["n2"].thaw()
    idle, frozen_median = (statistics.median(each) for each in seconds.values())
    print(
        f"to the first step: {idle:.3f} s beside idle hosts, {frozen_median:.3f} s beside frozen ones"
    )
    assert frozen_median < 1.5 * idle


def test_an_image_is_mirrored(clusters: list[Deployed]) -> None:
    east, west, _ = clusters
    offer([east.hosts["n1"]], "rbd-mirror")
    for each in (east, west):
        run(each, "ceph", "osd", "pool", "create", "images", "8")
        run(each, "rbd", "pool", "init", "images")
    west.change(mirroring=[{"pool": "images", "peer": "east"}])
    west.wait_until_ready()
    run(east, "rbd", "import", "-", "images/disk", stdin="from the east")
    run(east, "rbd", "mirror", "image", "enable", "images/disk", "snapshot")
    west.until(
        lambda: run(west, "rbd", "export", "images/disk", "-", check=False) == "from the east"
    )


def test_one_is_deleted_without_data_or_by_its_name_and_the_others_stay(
    clusters: list[Deployed],
) -> None:
    east, west, third = clusters
    run(east, "ceph", "osd", "pool", "create", "kept", "8")
    run(east, "rados", "-p", "kept", "put", "one", "/etc/hostname")
    east.until(
        lambda: any(
            pool["stats"]["objects"]
            for pool in json.loads(run(east, "ceph", "df", "-f", "json"))["pools"]
        )
    )
    assert east.admin.delete("cluster_spec/east").json()["code"] == "holds_data"
    assert east.admin.post("cluster_spec/east/purge", {"confirm": "west"}).status_code == 400
    east.destroy()
    assert third.admin.delete("cluster_spec/third").status_code == 204
    west.until(lambda: [row["id"] for row in west.admin.get("cluster").json()] == [west.fsid])
    assert "1 up" in run(west, "ceph", "osd", "stat")
