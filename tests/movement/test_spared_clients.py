"""A movement that spares the clients holds a limit on real OSDs, and leaves their options as they were."""

from __future__ import annotations

import pytest

from calamari_demo.errors import CommandFailed
from cthulhu.rados.holds.backfill_limit import BEST_EFFORT_LIMIT, PROFILE, SLEEP

from .cases import Map, Pool
from .following import call, cancel_last, completed, start, until
from .small import OBJECT, small
from .spared import BANDWIDTH, DRAIN, MCLOCK, SLOW_DISKS, stored

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(900)]
RESERVATION = "osd_mclock_scheduler_background_recovery_res"


@pytest.fixture(scope="module")
def small_cluster(new_path):
    with small(new_path("sm"), **MCLOCK) as made:
        yield made


@pytest.fixture
def site(small_site, small_cluster):
    small_cluster.arrange(Map([Pool("first", pgs=16)]))
    small_cluster.fill(0.5)
    small_cluster.outgrow_logs()
    for name, value in SLOW_DISKS.items():
        small_cluster.command("config set", who="osd", name=name, value=value)
    yield small_site
    cancel_last(small_site)
    for section, name in stored(small_cluster):
        small_cluster.command("config rm", who=section, name=name)


def limited(cluster) -> list[str]:
    return [section for section, each in stored(cluster) if each == BEST_EFFORT_LIMIT]


def running(cluster, osd: str, name: str) -> str:
    try:
        return cluster.command.text("config show", who=osd, key=name).strip()
    except CommandFailed:
        return ""


def wait_for_limits(site, cluster) -> list[str]:
    return site.wait_for(lambda: limited(cluster), 120, 1)


def test_the_limit_outlasts_cthulhu_and_a_restart_of_the_osd_and_is_then_removed(
    site, small_cluster
):
    cluster = small_cluster
    cluster.command("config set", who="osd.7", name=PROFILE, value="high_client_ops")
    before = stored(cluster)
    with cluster.writing(["first"]):
        movement = start(site, DRAIN).json()
        row = until(site, movement, lambda it: it["pgs_moving"] and it["automatic"])
        assert any(osd["share_percent"] for osd in row["automatic"]["osds"])
        assert any("slows scrubs" in warning for warning in row["warnings"])
        assert "osd.7" in limited(cluster)
        site.server.kill("cthulhu")
        cluster.stop_osd(7)
        cluster.start_osd(7)
        cluster.wait_until(lambda: running(cluster, "osd.7", PROFILE) == "custom")
        assert float(running(cluster, "osd.7", RESERVATION)) == 0.4
        assert float(running(cluster, "osd.7", BEST_EFFORT_LIMIT)) < 0.7
        site.server.restart("cthulhu")
        for name in SLOW_DISKS:
            cluster.command("config rm", who="osd", name=name)
            del before["osd", name]
        completed(site, movement)
    assert (stored(cluster), cluster.damaged()) == (before, [])


def test_the_limits_follow_the_clients_the_operator_and_a_nearly_full_osd(site, small_cluster):
    cluster = small_cluster
    # This test is the longest, and the drain must outlast it
    cluster.command("config set", who="osd", name=BANDWIDTH, value=str(OBJECT // 4))
    before = stored(cluster)
    with cluster.writing(["first"]):
        movement = start(site, DRAIN).json()
        wait_for_limits(site, cluster)
    cluster.wait_until(lambda: stored(cluster) == before, 120)
    assert call(site, "movement")[0]["stage"] == "moving"

    with cluster.writing(["first"]):
        wait_for_limits(site, cluster)
        cluster.command("config set", who="osd", name=PROFILE, value="high_recovery_ops")
        cluster.wait_until(lambda: float(stored(cluster).get(("osd.7", RESERVATION), 0)) == 0.7)
        # This profile has no limit of its own, so the drain would end during the later steps
        cluster.command("config rm", who="osd", name=PROFILE)
        cluster.wait_until(lambda: float(stored(cluster).get(("osd.7", RESERVATION), 0)) == 0.5)

        option = {"who": "osd.7", "name": RESERVATION, "value": "0.1"}
        refusal = site.admin.post(site.cluster_path("config_option"), option)
        assert refusal.json()["code"] == "held_by_work"
        cluster.command("config set", who="osd.7", name=PROFILE, value="balanced")
        before["osd.7", PROFILE] = "balanced"
        until(site, movement, lambda it: "osd.7: somebody has changed" in it["status"], 180)
        assert [name for section, name in stored(cluster) if section == "osd.7"] == [PROFILE]

        cluster.command("osd set-nearfull-ratio", ratio=0.05)
        until(site, movement, lambda it: "nearfull_ratio is reached" in it["status"], 120)
        assert stored(cluster) == before
        cluster.command("osd set-nearfull-ratio", ratio=0.85)
        wait_for_limits(site, cluster)


def test_a_custom_profile_is_left_alone_and_a_fixed_pace_cannot_spare(site, small_cluster):
    cluster = small_cluster
    cluster.command("config set", who="osd", name=PROFILE, value="custom")
    cluster.wait_until(
        lambda: {running(cluster, f"osd.{n}", PROFILE) for n in range(8)} == {"custom"}
    )
    refusal = start(site, DRAIN)
    assert refusal.status_code == 409
    assert "the mClock profile is custom" in refusal.json()["detail"]
    assert start(site, DRAIN | {"backfills_per_osd": 1}).status_code == 400


def test_under_wpq_the_limit_is_a_sleep_and_can_be_turned_on_and_off(site, small_cluster):
    cluster, conf = small_cluster, small_cluster.ceph.conf
    conf.write_text(conf.read_text().replace("mclock_scheduler", "wpq"))
    for osd in range(8):
        cluster.stop_osd(osd)
        cluster.start_osd(osd)
    cluster.wait_until_quiet()
    cluster.command("config set", who="osd", name=SLEEP, value="2")
    before = stored(cluster)
    with cluster.writing(["first"]):
        movement = start(site, DRAIN | {"spare_clients": False}).json()
        path = site.cluster_path(f"movement/{movement['id']}")
        until(site, movement, lambda it: it["pgs_moving"])
        assert stored(cluster) == before
        assert site.admin.patch(path, {"spare_clients": True}).status_code == 200
        cluster.wait_until(lambda: stored(cluster) != before)
        assert {name for _, name in stored(cluster).keys() - before.keys()} == {SLEEP}
        assert min(float(it) for (_, name), it in stored(cluster).items() if name == SLEEP) == 2
        assert site.admin.patch(path, {"backfills_per_osd": 1}).status_code == 400
        assert site.admin.patch(path, {"spare_clients": False}).status_code == 200
        cluster.wait_until(lambda: stored(cluster) == before)
