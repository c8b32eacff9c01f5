"""A simulated cluster counts its changes as real monitors do, and cthulhu can read its maps."""

from __future__ import annotations

import pytest

from calamari_sim import commands, maps
from calamari_sim.cluster import NoSuch, SimulatedCluster
from calamari_sim.objects import Objects
from cthulhu.cluster.sync_objects import SyncObject, SyncType


@pytest.fixture
def cluster() -> SimulatedCluster:
    hosts = {f"host-{number:03d}": f"host-{number:03d}.c.sim" for number in range(5)}
    return SimulatedCluster("c", hosts, mons=3, osds_per_host=2)


def test_every_object_of_a_cluster_can_be_read_by_cthulhu(cluster: SimulatedCluster) -> None:
    objects = Objects(cluster)
    assert set(objects.versions()) == set(SyncType)
    for sync_type in SyncType:
        made = objects.get(sync_type)
        read = SyncObject.from_wire(sync_type, made.packed(), 1.0)
        assert read.version == objects.versions()[sync_type]


def test_a_command_that_changes_nothing_makes_no_epoch(cluster: SimulatedCluster) -> None:
    commands.run(cluster, "osd out", {"ids": ["osd.3"]})
    epoch = cluster.epoch
    commands.run(cluster, "osd out", {"ids": ["3"]})
    assert cluster.epoch == epoch
    commands.run(cluster, "osd in", {"ids": [3]})
    assert cluster.epoch == epoch + 1


def test_an_osd_that_is_called_down_but_runs_comes_back_unless_noup_is_set(
    cluster: SimulatedCluster,
) -> None:
    commands.run(cluster, "osd set", {"key": "noup"})
    commands.run(cluster, "osd down", {"ids": ["1"]})
    cluster.tick()
    assert not cluster.osds[1].up
    commands.run(cluster, "osd unset", {"key": "noup"})
    cluster.tick()
    assert cluster.osds[1].up


def test_placement_groups_of_a_failed_osd_are_degraded_until_it_is_out(
    cluster: SimulatedCluster,
) -> None:
    objects = Objects(cluster)
    healthy = objects.versions()["pg_summary"]
    cluster.set_osds_running([4], running=False)
    assert {row["state"] for row in maps.pg_rows(cluster)} == {
        "active+clean",
        "active+undersized+degraded",
    }
    assert maps.health(cluster)["status"] == "HEALTH_WARN"
    commands.run(cluster, "osd out", {"ids": ["4"]})
    assert {row["state"] for row in maps.pg_rows(cluster)} == {"active+clean"}
    assert maps.health(cluster)["status"] == "HEALTH_OK"
    assert objects.versions()["pg_summary"] != healthy


def test_without_a_majority_of_monitors_no_command_is_taken(cluster: SimulatedCluster) -> None:
    election = cluster.election
    cluster.set_mons_running(["host-000"], running=False)
    assert [mon.name for mon in cluster.quorum] == ["host-001", "host-002"]
    assert cluster.election == election + 2
    cluster.set_mons_running(["host-001"], running=False)
    with pytest.raises(commands.Refused, match="no quorum"):
        commands.run(cluster, "osd set", {"key": "noout"})


def test_a_pool_is_deleted_only_when_it_is_named_twice(cluster: SimulatedCluster) -> None:
    commands.run(cluster, "osd pool create", {"pool": "new", "pg_num": 8})
    sure = {"pool": "new", "yes_i_really_really_mean_it": True}
    with pytest.raises(commands.Refused):
        commands.run(cluster, "osd pool delete", sure)
    commands.run(cluster, "osd pool delete", {**sure, "pool2": "new"})
    with pytest.raises(NoSuch):
        cluster.pool("new")


def test_an_unknown_command_is_refused_in_words(cluster: SimulatedCluster) -> None:
    with pytest.raises(commands.Refused, match="osd blocklist"):
        commands.run(cluster, "osd blocklist", {})
