"""A real carbon-cache with our configuration: what it survives, and what is done beside it."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
import whisper

from calamari_demo import ports, processes
from cthulhu.metrics import whisper_files
from cthulhu.metrics.carbon_process import MOST_MESSAGES
from cthulhu.metrics.storage_classes import class_of, storage_classes
from tests.fixtures.ceph import NewPath

from .carbons import Carbons

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

OSD = "ceph.cluster.f.osd.1.osd.op_r"


@pytest.fixture
def carbon(new_path: NewPath) -> Iterator[Carbons]:
    band = ports.claim_band(600)
    directory = new_path("carbon")
    directory.mkdir()
    made = Carbons(directory, band.start)
    made.configure()
    yield made
    made.stop_all()
    band.release()


def can_mount() -> bool:
    if os.geteuid() != 0 or shutil.which("unshare") is None:
        return False
    words = ["unshare", "--mount", "mount", "-t", "tmpfs", "none", "/mnt"]
    return subprocess.run(words, capture_output=True, check=False).returncode == 0


def test_new_series_get_the_retention_and_aggregation_of_their_class(carbon: Carbons) -> None:
    carbon.start()
    names = [OSD, "servers.h.loadavg.01", "calamari.cthulhu.rpc.osd.count", "odd"]
    carbon.send([(name, 5) for name in names])
    for name in names:
        carbon.wait_on_disk(name, 5)
        found = whisper_files.examine(carbon.path(name), name, storage_classes(60), 0)
        assert found is None, found


def test_it_starts_after_a_kill_whose_pid_now_belongs_to_somebody_else(carbon: Carbons) -> None:
    carbon.start()
    pid = carbon.pid()
    assert pid is not None
    now = int(time.time())
    carbon.send([(OSD, 5)], now)
    carbon.wait_on_disk(OSD, 5)
    processes.end(carbon.directory, ["carbon-a"], number=signal.SIGKILL)
    (carbon.config.run_dir / "carbon-cache-a.pid").write_text(f"{os.getpid()}\n")
    carbon.start()
    carbon.send([(OSD, 6)], now - 60)
    carbon.wait_on_disk(OSD, 6)
    assert set(carbon.on_disk(OSD)) == {5.0, 6.0}


def test_an_orderly_end_writes_everything_it_holds(carbon: Carbons) -> None:
    carbon.start()
    names = [f"ceph.cluster.f.osd.{number}.osd.op_r" for number in range(500)]
    carbon.send((name, 1) for name in names)  # little enough to be read at once
    assert processes.wait_until(lambda: any(map(carbon.on_disk, names)), 30, 0)
    carbon.stop("a")
    assert [name for name in names if not carbon.on_disk(name)] == []


def test_what_is_no_point_is_refused_and_the_rest_of_the_connection_is_taken(
    carbon: Carbons,
) -> None:
    carbon.start()
    carbon.send([("a.good", 1), ("bad name with spaces", 2), ("../../../evil", 3), ("b.good", 4)])
    carbon.wait_on_disk("b.good", 4)
    carbon.wait_on_disk("a.good", 1)
    inside = {path.resolve() for path in carbon.directory.rglob("*.wsp")}
    assert all(carbon.whisper.resolve() in path.parents for path in inside), inside
    assert not (carbon.directory.parent / "evil.wsp").exists()


def test_it_says_nothing_about_points_and_connections(carbon: Carbons) -> None:
    carbon.start()
    carbon.send([("a.first", 1)])
    carbon.wait_on_disk("a.first", 1)
    before = carbon.log().stat().st_size
    for number in range(50):
        carbon.send([(f"a.n{number}", 1)])
    carbon.wait_on_disk("a.n49", 1)
    assert carbon.log().read_text()[before:] == ""


@pytest.mark.skipif(not can_mount(), reason="needs root and mount namespaces")
def test_a_full_disk_stops_new_series_and_neither_old_ones_nor_the_process(carbon: Carbons) -> None:
    """On a file system of 2 MiB, in a mount namespace of its own."""
    carbon.settings["preallocate"] = "true"
    carbon.configure()
    place = carbon.config.graphite_path
    place.mkdir(parents=True)
    mount = f'mount -t tmpfs -o size=2m none {place} && exec "$@"'
    carbon.start(before=["unshare", "--mount", "sh", "-c", mount, "sh"])
    pid = carbon.pid()
    seen = Path(f"/proc/{pid}/root") / place.relative_to("/") / "whisper"

    def values(series: str) -> list[float | None]:
        path = seen.joinpath(*series.split(".")).with_suffix(".wsp")
        found: list[float | None] = whisper.fetch(str(path), time.time() - 600)[1]
        return found

    def on_it() -> int:
        return len(list(seen.rglob("*.wsp")))

    now = int(time.time())
    carbon.send([(OSD, 1)], now - 120)
    assert processes.wait_until(lambda: on_it() >= 1, 30)
    carbon.send(((f"ceph.cluster.f.osd.{number}.osd.op_w", 1) for number in range(200)), now)
    assert processes.wait_until(lambda: "Errno 28" in carbon.log().read_text(), 30)
    full = on_it()
    assert 20 < full < 100
    carbon.send([(OSD, 2)], now - 60)
    assert processes.wait_until(lambda: 2 in values(OSD), 30), "the old series goes on"
    assert carbon.pid() == pid
    messages = carbon.log().read_text().count(" :: ")
    assert messages <= MOST_MESSAGES, "a minute's log has an end"
    for path in seen.rglob("*.wsp"):
        assert whisper_files.read_header(path) is not None, f"{path} is a half"
    # New series need 5 % of the disk to be free, which is more than one file
    for path in seen.rglob("op_w.wsp"):
        path.unlink()
    fresh = seen / "ceph/cluster/f/osd/999/osd/op_w.wsp"

    def is_created() -> bool:
        # carbon looks at the free space once a second, and drops a point that it cannot store
        carbon.send([("ceph.cluster.f.osd.999.osd.op_w", 3)])
        return fresh.exists()

    assert processes.wait_until(is_created, 30), "there is room again"


def test_series_are_resized_while_it_writes_to_them(carbon: Carbons) -> None:
    """As after a change of `interval`: no point that was sent is missing afterwards."""
    carbon.settings["interval"] = "1"
    carbon.configure()
    carbon.start()
    names = [f"ceph.cluster.f.osd.{number}.osd.op_r" for number in range(50)]
    begin = int(time.time()) - 3000
    sent = 0

    def send_some(count: int) -> None:
        nonlocal sent
        for _ in range(count):
            carbon.send([(name, sent) for name in names], begin + sent)
            sent += 1
            time.sleep(0.02)

    send_some(20)
    carbon.wait_on_disk(names[-1], 19)
    carbon.settings["interval"] = "5"
    carbon.configure()
    classes = storage_classes(5)
    program = (
        "import sys; from pathlib import Path; from cthulhu.metrics import whisper_files as w;"
        "from cthulhu.metrics.storage_classes import storage_classes as s;"
        "root = Path(sys.argv[1]); files = list(w.series_files(root, 'ceph'));"
        "print(len(list(w.resize(files, s(5), False))))"
    )
    words = [sys.executable, "-c", program, str(carbon.whisper)]
    with subprocess.Popen(words, stdout=subprocess.PIPE, text=True) as resizing:
        while resizing.poll() is None:
            if sent < 2500:
                send_some(1)
        assert resizing.stdout
        assert resizing.stdout.read().strip() == "50"
    assert resizing.returncode == 0
    send_some(20)
    # the last point of each slot of 5 s is what carbon keeps
    slots = {(begin + n) // 5 * 5 for n in range(sent)}
    for name in names:
        assert processes.wait_until(lambda name=name: sent - 1 in _newest(carbon, name), 30)
        header = whisper_files.read_header(carbon.path(name))
        assert header is not None
        assert header.archives == class_of(classes, name).archives
        (start, _, step), values = whisper.fetch(str(carbon.path(name)), begin - 10)
        known = {start + n * step for n, value in enumerate(values) if value is not None}
        assert slots <= known, name


def _newest(carbon: Carbons, series: str) -> list[float]:
    return carbon.on_disk(series)[-1:]
