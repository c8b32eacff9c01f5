"""Series of what is gone are archived and later deleted; what may still be there is never touched."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
import whisper

from cthulhu.metrics.names import component
from cthulhu.monitoring.archiving.archiver import DAY, Archiver, Present
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.service.world import FSID as FSID_OF_WORLD
from tests.fixtures.service.world import OTHER_FSID, mon_map, osd_map, service

FSID = "11111111-2222-3333-4444-555555555555"
NOW = 1_800_000_000.0
HERE = Present(
    osds={FSID: frozenset({0, 1})},
    pools={FSID: frozenset({1})},
    hosts=frozenset({"node1_demo"}),
    daemons={FSID: {"mon": frozenset("ab"), "mgr": frozenset(), "rgw": frozenset({"a_b"})}},
)


class Store:
    """Real whisper files in a directory, and a Retirement of 7 and 90 days."""

    def __init__(self, root: Path, archive_days: float = 7, delete_days: float = 90) -> None:
        self.whisper = root / "whisper"
        self.archive = root / "archive"
        self.archiver = Archiver(self.whisper, self.archive, archive_days, delete_days)

    def make(self, series: str, days_old: float, value: float = 1.0) -> Path:
        path = self.whisper.joinpath(*series.split(".")).with_suffix(".wsp")
        path.parent.mkdir(parents=True, exist_ok=True)
        whisper.create(str(path), [(60, 1440)])
        whisper.update(str(path), value)
        written = NOW - days_old * DAY
        os.utime(path, (written, written))
        return path

    def sweep(self, present: Present = HERE, days: float = 0) -> list[str]:
        """What is archived when we look so many days from NOW."""
        done = self.archiver.sweep(present, NOW + days * DAY)
        return [f"{one.owner.kind} {one.owner.name}" for one in done]

    def archived(self) -> list[str]:
        return sorted(str(path.relative_to(self.archive)) for path in self.archive.rglob("*.wsp"))


@pytest.fixture
def store(tmp_path: Path) -> Store:
    return Store(tmp_path)


def test_a_removed_osd_is_archived_with_its_date_after_seven_days(store: Store) -> None:
    path = store.make(f"ceph.cluster.{FSID}.osd.7.osd.op_r", days_old=0)
    assert store.sweep() == []
    assert store.sweep(days=6.9) == []
    assert path.exists()
    assert store.sweep(days=7.1) == ["osd 7"]
    assert not path.exists()
    assert store.archived() == [f"2027-01-22/ceph/cluster/{FSID}/osd/7/osd/op_r.wsp"]


def test_pools_and_hosts_go_the_same_way_and_all_that_exists_stays(store: Store) -> None:
    kept = [
        store.make(f"ceph.cluster.{FSID}.osd.0.osd.op_r", 30),
        store.make(f"ceph.cluster.{FSID}.pool.1.num_read", 30),
        store.make(f"ceph.cluster.{FSID}.pool.all.num_read", 30),
        store.make(f"ceph.cluster.{FSID}.mon.a.daemon.up", 30),
        store.make("servers.node1_demo.loadavg.01", 30),
        store.make("calamari.cthulhu.streams", 30),
    ]
    store.make(f"ceph.cluster.{FSID}.pool.9.num_read", 30)
    store.make("servers.gone_demo.loadavg.01", 30)
    assert store.sweep() == []
    assert store.sweep(days=7.1) == ["pool 9", "host gone_demo"]
    assert all(path.exists() for path in kept)


def test_removed_monitors_managers_and_gateways_go_the_same_way(store: Store) -> None:
    kept = [
        store.make(f"ceph.cluster.{FSID}.{daemon}.daemon.up", 30)
        for daemon in ("mon.a", "rgw.a_b", "mds.x")  # nobody says which MDS there are
    ]
    for daemon in ("mon.c", "mgr.x", "rgw.z"):
        store.make(f"ceph.cluster.{FSID}.{daemon}.daemon.up", 30)
    assert store.sweep() == []
    assert store.sweep(days=7.1) == ["mon c", "mgr x", "rgw z"]
    assert all(path.exists() for path in kept)


def test_a_removed_cluster_is_archived_whole_and_a_silent_one_stays(store: Store) -> None:
    silent = store.make(f"ceph.cluster.{OTHER_FSID}.osd.7.osd.op_r", 30)
    foreign = store.make("ceph.cluster.no_fsid.df.total_bytes", 30)
    store.make(f"ceph.cluster.{FSID}.osd.7.osd.op_r", 30)
    store.make(f"calamari.cthulhu.cluster.{FSID}.age_seconds", 30)
    store.sweep()
    removed = Present(clusters=frozenset({OTHER_FSID}))
    assert store.sweep(removed, days=1) == []
    assert store.sweep(removed, days=7.9) == []
    assert store.sweep(removed, days=8.1) == [f"cluster {FSID}"] * 2
    assert sorted(store.whisper.rglob("*.wsp")) == sorted([silent, foreign])
    assert (store.archive / "gone.json").read_text() == "{}"


def test_a_cluster_that_is_connected_again_restarts_the_wait(store: Store) -> None:
    store.make(f"ceph.cluster.{FSID}.df.total_bytes", 30)
    store.sweep(Present(clusters=frozenset()))
    store.sweep(Present(clusters=frozenset({FSID})), days=5)
    assert store.sweep(Present(clusters=frozenset()), days=8) == []


def test_a_cluster_without_maps_exists_until_it_is_forgotten(calls: Service) -> None:
    calls.cluster_says("a")
    assert calls.manager.housekeeper.present().clusters == {FSID_OF_WORLD}
    calls.manager.forget_cluster(FSID_OF_WORLD)
    assert calls.manager.housekeeper.present().clusters == frozenset()


def test_what_still_reports_is_not_gone(store: Store) -> None:
    path = store.make("servers.other_demo.loadavg.01", 30)
    store.sweep()
    os.utime(path, (NOW + 5 * DAY, NOW + 5 * DAY))
    assert store.sweep(days=8) == []
    assert store.sweep(days=12.5) == ["host other_demo"]


def test_a_cluster_that_is_silent_or_unknown_keeps_everything(store: Store) -> None:
    path = store.make(f"ceph.cluster.{FSID}.osd.7.osd.op_r", 300)
    silent = Present()
    for days in (0, 8, 300):
        assert store.sweep(silent, days) == []
    assert path.exists()


def test_silence_of_the_cluster_does_not_forget_since_when_a_thing_is_gone(store: Store) -> None:
    store.make(f"ceph.cluster.{FSID}.osd.7.osd.op_r", 30)
    store.sweep()
    store.sweep(Present(), days=3)
    assert store.sweep(days=7.1) == ["osd 7"]


def test_an_osd_that_comes_back_in_time_restarts_the_wait(store: Store) -> None:
    store.make(f"ceph.cluster.{FSID}.osd.7.osd.op_r", 30)
    back = Present({FSID: frozenset({0, 1, 7})}, HERE.pools, HERE.hosts)
    store.sweep()
    assert store.sweep(back, days=5) == []
    assert store.sweep(days=8) == []
    assert store.sweep(days=15.1) == ["osd 7"]


def test_an_id_that_comes_back_later_gets_a_fresh_file_and_both_are_kept_apart(
    store: Store,
) -> None:
    series = f"ceph.cluster.{FSID}.osd.7.osd.op_r"
    store.make(series, 30, value=1.0)
    store.sweep()
    store.sweep(days=8)
    fresh = store.make(series, -8, value=2.0)
    assert whisper.fetch(str(fresh), 0)[1].count(1.0) == 0
    store.sweep(days=8)
    # the clock is set back, or the days are very short: the same day once more
    once_more = Archiver(store.whisper, store.archive, 0.00001, 90)
    once_more.sweep(HERE, NOW + 8.1 * DAY)
    assert store.archived() == [
        f"2027-01-23.2/ceph/cluster/{FSID}/osd/7/osd/op_r.wsp",
        f"2027-01-23/ceph/cluster/{FSID}/osd/7/osd/op_r.wsp",
    ]


def test_the_archive_is_deleted_after_ninety_days_and_other_files_in_it_are_not(
    store: Store,
) -> None:
    store.make(f"ceph.cluster.{FSID}.osd.7.osd.op_r", 30)
    store.sweep()
    store.sweep(days=8)
    mine = store.archive / "my-own" / "a.wsp"
    mine.parent.mkdir()
    mine.touch()
    store.sweep(days=8 + 89)
    assert len(store.archived()) == 2
    store.sweep(days=8 + 92)
    assert store.archived() == ["my-own/a.wsp"]


def test_nothing_is_deleted_or_archived_where_the_days_are_zero(tmp_path: Path) -> None:
    store = Store(tmp_path, archive_days=0, delete_days=0)
    store.make(f"ceph.cluster.{FSID}.osd.7.osd.op_r", 300)
    (store.archive / "2020-01-01").mkdir(parents=True)
    store.sweep()
    assert store.sweep(days=1000) == []
    assert (store.archive / "2020-01-01").exists()


@pytest.mark.parametrize("content", ["", "[1]", '{"a": "b"}', "\0\0"])
def test_an_unreadable_state_file_only_restarts_the_wait(store: Store, content: str) -> None:
    store.make(f"ceph.cluster.{FSID}.osd.7.osd.op_r", 30)
    store.sweep()
    (store.archive / "gone.json").write_text(content)
    assert store.sweep(days=8) == []
    assert store.sweep(days=15.1) == ["osd 7"]


def test_a_memory_from_the_future_does_not_keep_things_for_ever(store: Store) -> None:
    store.make(f"ceph.cluster.{FSID}.osd.7.osd.op_r", 30)
    store.sweep(days=1000)
    store.sweep()
    assert store.sweep(days=7.1) == ["osd 7"]


def test_what_cannot_be_moved_is_tried_again_and_keeps_nothing_else_from_it(store: Store) -> None:
    store.make(f"ceph.cluster.{FSID}.osd.7.osd.op_r", 30)
    store.make("servers.gone_demo.loadavg.01", 30)
    store.sweep()
    obstacle = store.archive / "2027-01-23" / "ceph"
    obstacle.parent.mkdir(parents=True)
    obstacle.touch()
    assert store.sweep(days=8) == ["host gone_demo"]
    obstacle.unlink()
    assert store.sweep(days=8) == ["osd 7"]


def test_a_store_that_does_not_exist_yet_is_no_error(store: Store) -> None:
    assert store.sweep() == []


def test_the_last_of_its_kind_leaves_no_empty_directories(store: Store) -> None:
    store.make("servers.gone_demo.loadavg.01", 30)
    store.sweep()
    store.sweep(days=8)
    assert list(store.whisper.iterdir()) == []


def test_the_daemons_that_exist_are_those_of_hosts_and_of_the_map(calls: Service) -> None:
    osds = osd_map({"node1": [0]})
    calls.cluster_says("a", osd_map=osds, mon_map=mon_map(["a", "b"]))
    running = [service("mon", "a"), service("mgr", "x"), service("rgw", "data.1")]
    calls.server_says("node1", *running, service("mgr", "y", OTHER_FSID))
    present = calls.manager.housekeeper.present()
    assert present.daemons == {
        FSID_OF_WORLD: {
            "mon": frozenset("ab"),
            "mgr": frozenset("x"),
            "mds": frozenset(),
            "rgw": frozenset({"data_1"}),
        }
    }


def test_a_host_s_name_is_written_as_diamond_writes_it() -> None:
    assert component("node1.calamari.demo") == "node1_calamari_demo"
    assert component("a b/ü") == "a_b__"
