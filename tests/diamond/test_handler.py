"""CalamariHandler loses nothing while carbon is away, is bounded, and never blocks a collector."""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
from diamond.metric import Metric

from calamari_diamond.handler import CalamariHandler
from calamari_diamond.spool import Spool

from .receiver import Receiver

pytestmark = pytest.mark.thorough


@contextmanager
def handler(spool: Path, port: int, **settings: Any) -> Iterator[CalamariHandler]:
    config = {"port": port, "spool_dir": str(spool), "longest_pause": 0.2, "timeout": 1, **settings}
    made = CalamariHandler(config)
    yield made
    made.close()


def give(to: CalamariHandler, *names: str, stamp: int = 60) -> None:
    for name in names:
        to._process(Metric(name, 1.5, timestamp=stamp, precision=1, metric_type="GAUGE"))
    to._flush()


def free_port() -> int:
    with Receiver() as found:
        return found.port


def test_points_arrive_as_carbons_lines(tmp_path: Path) -> None:
    with Receiver() as carbon, handler(tmp_path, carbon.port) as one:
        give(one, "servers.h.loadavg.01")
        assert carbon.wait_for(1) == ["servers.h.loadavg.01 1.5 60"]
        deadline = time.monotonic() + 10
        while one.counters["points_sent"] != 1:  # counted once carbon has it
            assert time.monotonic() < deadline
            time.sleep(0.01)


def test_points_of_the_time_without_carbon_arrive_when_it_is_back(tmp_path: Path) -> None:
    port = free_port()
    with handler(tmp_path, port) as one:
        for minute in range(5):
            give(one, "a.b", stamp=60 * minute)
            time.sleep(0.05)
        with Receiver(port) as carbon:
            wanted = {f"a.b 1.5 {60 * minute}" for minute in range(5)}
            assert set(carbon.wait_for(5)) == wanted
        assert one.counters["points_dropped"] == 0
        assert one.counters["reconnects"] > 0


def test_what_a_dying_carbon_took_and_did_not_read_to_the_end_is_sent_again(tmp_path: Path) -> None:
    port = free_port()
    with handler(tmp_path, port) as one:
        with Receiver(port, rude=True):
            give(one, "a.b", "a.c")
            deadline = time.monotonic() + 10
            while not one.counters["reconnects"] and time.monotonic() < deadline:
                time.sleep(0.01)
        assert one.counters["points_sent"] == 0
        with Receiver(port) as carbon:
            assert set(carbon.wait_for(2)) == {"a.b 1.5 60", "a.c 1.5 60"}


def test_a_carbon_that_hangs_does_not_hold_up_the_collectors(tmp_path: Path) -> None:
    carbon = Receiver(deaf=True)
    # Who waited for carbon would outlast the test.
    with handler(tmp_path, carbon.port, timeout=3600) as one, carbon:
        give(one, "first")
        assert carbon.connected.wait(20)
        for number in range(2000):
            one._process(Metric(f"n{number}", 1, timestamp=60, metric_type="GAUGE"))
        one._flush()
        assert (one.counters["points_sent"], one.counters["points_dropped"]) == (0, 0)


def test_unsent_points_survive_the_end_of_the_process(tmp_path: Path) -> None:
    port = free_port()
    with handler(tmp_path, port) as one:
        give(one, "a.b")
    assert Spool(tmp_path, 1 << 20).points == 1
    with Receiver(port) as carbon, handler(tmp_path, port) as two:
        give(two, "c.d", stamp=120)
        assert set(carbon.wait_for(2)) == {"a.b 1.5 60", "c.d 1.5 120"}


def test_points_that_could_not_be_sent_are_on_disk_before_any_orderly_end(tmp_path: Path) -> None:
    """So that a kill -9 takes at most what the current interval has brought."""
    with handler(tmp_path, free_port()) as one:
        give(one, "a.b")
        deadline = time.monotonic() + 10
        while not list(tmp_path.glob("*.points")) and time.monotonic() < deadline:
            time.sleep(0.01)
        assert Spool(tmp_path, 1 << 20).points == 1


def test_the_oldest_points_go_when_the_spool_is_full_and_are_counted(tmp_path: Path) -> None:
    spool = Spool(tmp_path, 100)
    dropped = [spool.put(f"{n:038d}\n".encode(), 1) for n in range(4)]
    assert dropped == [0, 0, 1, 1]
    assert (spool.points, spool.size) == (2, 78)
    oldest = spool.oldest()
    assert oldest
    assert int(oldest.path.read_text()) == 2
    assert Spool(tmp_path, 100).points == 2  # and so the next process finds it


def test_names_beyond_the_bound_are_dropped_and_counted(tmp_path: Path) -> None:
    with Receiver() as carbon, handler(tmp_path, carbon.port, max_series=3) as one:
        give(one, *(f"n{number}" for number in range(10)))
        give(one, *(f"n{number}" for number in range(10)), stamp=120)
        assert {line.split()[0] for line in carbon.wait_for(6)} == {"n0", "n1", "n2"}
        assert one.counters["series_dropped"] == 14


def test_names_that_have_been_silent_make_room_for_others(tmp_path: Path) -> None:
    with Receiver() as carbon, handler(tmp_path, carbon.port, max_series=3) as one:
        give(one, "old1", "old2", "kept")
        give(one, "kept", "new1", stamp=3000)
        assert one.counters["series_dropped"] == 1
        give(one, "kept", "new1", "new2", "new3", stamp=3700)
        assert one.counters["series_dropped"] == 2
        assert one.own_metrics()["series"] == 3
        names = {line.split()[0] for line in carbon.wait_for(7)}
        assert names == {"old1", "old2", "kept", "new1", "new2"}


def test_silent_names_are_forgotten_long_before_the_bound(tmp_path: Path) -> None:
    with Receiver() as carbon, handler(tmp_path, carbon.port) as one:
        give(one, "old1", "old2")
        give(one, "new", stamp=3700)
        assert one.own_metrics()["series"] == 1


def test_memory_is_bounded_while_a_batch_is_on_its_way(tmp_path: Path) -> None:
    carbon = Receiver(deaf=True)
    with handler(tmp_path, carbon.port, max_points_in_memory=5000, timeout=3600) as one, carbon:
        give(one, "first")
        assert carbon.connected.wait(20)
        for number in range(9000):
            one._process(Metric("n", number, timestamp=60, metric_type="GAUGE"))
        assert len(one._lines) <= 5000
        assert one.counters["points_dropped"] >= 4000


def test_a_character_carbon_would_stumble_on_becomes_an_underscore(tmp_path: Path) -> None:
    with Receiver() as carbon, handler(tmp_path, carbon.port) as one:
        give(one, "servers.h.diskspace._mnt_my disk.byte_free")
        assert carbon.wait_for(1) == ["servers.h.diskspace._mnt_my_disk.byte_free 1.5 60"]


def test_the_handlers_own_counters_are_published_once_an_interval(tmp_path: Path) -> None:
    with (
        Receiver() as carbon,
        handler(tmp_path, carbon.port, own_prefix="servers.h.diamond") as one,
    ):
        give(one, "a")
        carbon.wait_for(8)
        give(one, "b")
        carbon.wait_for(9)
        names = [line.split()[0] for line in carbon.lines]
        own = ("points_sent", "points_dropped", "reconnects", "series_dropped")
        for name in (*own, "spool_points", "spool_bytes", "series"):
            assert names.count(f"servers.h.diamond.{name}") == 1
