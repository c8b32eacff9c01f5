"""Whisper files are compared with their storage class, and made as it wants them."""

from __future__ import annotations

import os
import threading
import time
from pathlib import Path

import pytest
import whisper

from cthulhu.metrics import whisper_files
from cthulhu.metrics.storage_classes import X_FILES_FACTOR, class_of, storage_classes

CLASSES = storage_classes(60)
DAEMON = "ceph.cluster.f.osd.1.osd.op_r"
POOL = "ceph.cluster.f.pool.1.num_read"


def make(
    root: Path, series: str, archives: str = "", method: str = "average", factor: float = 0.0
) -> Path:
    path = root.joinpath(*series.split(".")).with_suffix(".wsp")
    path.parent.mkdir(parents=True, exist_ok=True)
    wanted = (
        [whisper.parseRetentionDef(one) for one in archives.split(",")]
        if archives
        else list(class_of(CLASSES, series).archives)
    )
    whisper.create(str(path), wanted, factor, method)
    return path


def fill(path: Path, points: list[tuple[int, float]]) -> None:
    whisper.update_many(str(path), points)


def problem(root: Path, path: Path, stale_before: float = 0.0) -> str | None:
    series = whisper_files.series_name(root, path)
    found = whisper_files.examine(path, series, CLASSES, stale_before)
    return found.problem if found else None


def resize(path: Path, series: str) -> list[str]:
    return list(whisper_files.resize([(path, series)], CLASSES, preallocate=True))


def test_a_file_that_matches_its_class_has_no_finding(tmp_path: Path) -> None:
    path = make(tmp_path, DAEMON)
    fill(path, [(int(time.time()) - 60, 1.0)])
    assert problem(tmp_path, path) is None


def test_wrong_retention_aggregation_and_age_are_told_apart(tmp_path: Path) -> None:
    now = int(time.time())
    retention = make(tmp_path, DAEMON, "60s:2d,15m:7d")
    method = make(tmp_path, "ceph.cluster.f.osd.2.osd.op_r", method="sum")
    factor = make(tmp_path, "ceph.cluster.f.osd.3.osd.op_r", factor=0.5)
    empty = make(tmp_path, "ceph.cluster.f.osd.4.osd.op_r")
    stale = make(tmp_path, "ceph.cluster.f.osd.5.osd.op_r")
    fill(stale, [(now - 60, 1.0)])
    os.utime(stale, (now, now - 9 * 86400))
    found = [problem(tmp_path, path, now - 8 * 86400) for path in (retention, method, factor)]
    assert found == ["retention", "aggregation", "aggregation"]
    assert problem(tmp_path, empty) == "empty"
    assert problem(tmp_path, stale, now - 8 * 86400) == "stale"
    assert problem(tmp_path, stale, now - 10 * 86400) is None


@pytest.mark.parametrize("content", [b"", b"not whisper", b"\0" * 4000, os.urandom(4000)])
def test_what_is_no_whisper_file_is_corrupt_and_never_an_error(
    tmp_path: Path, content: bytes
) -> None:
    path = tmp_path / "x.wsp"
    path.write_bytes(content)
    assert problem(tmp_path, path) == "corrupt"
    assert resize(path, "x") == []
    assert path.read_bytes() == content


def test_a_file_that_lost_its_end_is_corrupt(tmp_path: Path) -> None:
    path = make(tmp_path, DAEMON)
    os.truncate(path, path.stat().st_size - 12)
    assert problem(tmp_path, path) == "corrupt"


def test_a_resized_file_has_its_points_owner_mode_and_age(tmp_path: Path) -> None:
    path = make(tmp_path, POOL, "60s:1d,15m:7d", factor=0.5)
    now = int(time.time()) // 60 * 60
    fine = [(now - n * 60, float(n)) for n in range(600)]
    coarse = [(now // 900 * 900 - 2 * 86400 - n * 900, 7.0) for n in range(50)]
    fill(path, coarse)
    fill(path, fine)
    path.chmod(0o640)
    os.utime(path, (now, now - 5))
    assert resize(path, POOL) == [POOL]
    assert problem(tmp_path, path) is None
    assert path.stat().st_mode & 0o777 == 0o640
    assert path.stat().st_mtime == now - 5
    (start, _, step), values = whisper.fetch(str(path), now - 600 * 60, now)
    known = {start + n * step: value for n, value in enumerate(values) if value is not None}
    assert known == {stamp: value for stamp, value in fine if stamp in known}
    assert len(known) >= 599
    old = whisper.fetch(str(path), now - 4 * 86400, now - 2 * 86400 - 900, archiveToSelect=60)[1]
    assert [value for value in old if value is not None].count(7.0) >= 48
    assert not list(tmp_path.rglob("*.resize"))


def test_a_coarser_first_archive_gets_the_aggregate_of_the_finer_points(tmp_path: Path) -> None:
    path = make(tmp_path, DAEMON, "10s:1d")
    minute = int(time.time()) // 60 * 60 - 600
    fill(path, [(minute + n * 10, float(n)) for n in range(6)])
    resize(path, DAEMON)
    values = whisper.fetch(str(path), minute - 1, minute + 59)[1]
    assert values == [2.5]


def test_points_that_come_while_files_are_resized_are_not_lost(tmp_path: Path) -> None:
    """A writer like carbon's, under its lock, writes all the time; every point is there afterwards."""
    whisper.LOCK = True
    files = []
    for number in range(20):
        series = f"ceph.cluster.f.osd.{number}.osd.op_r"
        files.append((make(tmp_path, series, "1s:1h,60s:1d"), series))
    stop = threading.Event()
    now = int(time.time())
    written: list[int] = []

    def write() -> None:
        stamp = now - 3000
        while not stop.is_set() and stamp < now - 60:
            for path, _ in files:
                whisper.update_many(str(path), [(stamp, 1.0)])
            written.append(stamp)
            stamp += 60

    classes = storage_classes(60)
    writer = threading.Thread(target=write)
    writer.start()
    done = list(whisper_files.resize(files, classes, preallocate=False))
    stop.set()
    writer.join()
    assert len(done) == 20
    for path, series in files:
        header = whisper_files.read_header(path)
        assert header is not None
        assert header.archives == class_of(classes, series).archives
        (start, _, step), values = whisper.fetch(str(path), now - 3600, now)
        known = {start + n * step for n, value in enumerate(values) if value is not None}
        assert {stamp - stamp % 60 for stamp in written} <= known


def test_a_point_that_reaches_a_small_replaced_file_is_carried_over(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The whole file fits into a read buffer, which would hide the late point."""
    path = make(tmp_path, POOL, "60s:30m,300s:6h")
    minute = int(time.time()) // 60 * 60
    whisper.update_many(str(path), [(minute - 120, 1.0)])
    os.utime(path, (0, 0))
    with path.open("r+b", 0) as carbons:

        def write_late(_seconds: float) -> None:
            whisper.file_update_many(carbons, [(minute - 60, 2.0)])
            carbons.close()  # which releases its lock

        monkeypatch.setattr(whisper_files.time, "sleep", write_late)
        list(whisper_files.resize([(path, POOL)], storage_classes(60), preallocate=False))
    _, values = whisper.fetch(str(path), minute - 180, minute - 60)
    assert values == [1.0, 2.0]


def test_a_full_disk_leaves_the_old_file_and_nothing_else(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    path = make(tmp_path, POOL, "60s:1d")
    before = path.read_bytes()

    def full(*_: object, **__: object) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(whisper, "update_many", full)
    monkeypatch.setattr(whisper, "create", lambda name, *_, **__: Path(name).touch() or full())
    with pytest.raises(OSError, match="No space"):
        resize(path, POOL)
    assert path.read_bytes() == before
    assert list(path.parent.iterdir()) == [path]


def test_the_aggregation_is_changed_in_place(tmp_path: Path) -> None:
    path = make(tmp_path, "ceph.cluster.f.health.status", factor=0.5)
    whisper_files.set_aggregation(path, "ceph.cluster.f.health.status")
    header = whisper_files.read_header(path)
    assert header is not None
    assert (header.method, header.x_files_factor) == ("max", X_FILES_FACTOR)


def test_usage_is_summed_by_subtree(tmp_path: Path) -> None:
    for series in (DAEMON, POOL, "servers.h1.loadavg.01", "servers.h2.loadavg.01"):
        make(tmp_path, series)
    found = whisper_files.usage(tmp_path, "", 2)
    assert {name: one.series for name, one in found.items()} == {
        "ceph.cluster": 2,
        "servers.h1": 1,
        "servers.h2": 1,
    }
    assert found["servers.h1"].bytes >= class_of(CLASSES, "servers.x").file_bytes
    assert set(whisper_files.usage(tmp_path, "ceph.cluster.f", 1)) == {
        "ceph.cluster.f.osd",
        "ceph.cluster.f.pool",
    }


def test_removing_a_file_removes_the_directories_it_leaves_empty(tmp_path: Path) -> None:
    kept, gone = make(tmp_path, "a.b.c"), make(tmp_path, "a.x.y.z")
    whisper_files.remove(tmp_path, gone)
    assert kept.exists()
    assert [path.name for path in (tmp_path / "a").iterdir()] == ["b"]
