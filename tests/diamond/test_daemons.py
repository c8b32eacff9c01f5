"""Every daemon of the host is asked; one that is slow, dead or talks nonsense holds up nothing."""

from __future__ import annotations

import json
import socket
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from calamari_diamond.daemons import DaemonWatch
from calamari_sim.perf_sockets import LATENCY, OPS, Daemon, PerfSocket

pytestmark = pytest.mark.thorough

RECORDED = Path(__file__).parents[1] / "fixtures/recorded"
FSID = "00000000-0000-4000-8000-000000000001"


def osd() -> Daemon:
    return Daemon(RECORDED / "osd_16.2.15.json", FSID)


class Watched:
    """A watch with a clock of its own, and what it published last."""

    def __init__(self, run_dir: Path, **settings: Any) -> None:
        self.now = 1000.0
        self.watch = DaemonWatch([run_dir], clock=lambda: self.now, **settings)

    def look(self, later: float = 10.0) -> dict[str, float]:
        self.now += later
        points: dict[str, float] = {}
        self.watch.collect(points.__setitem__)
        return {name.removeprefix(f"ceph.cluster.{FSID}."): value for name, value in points.items()}


@pytest.fixture
def silent(tmp_path: Path) -> Iterator[socket.socket]:
    """A daemon that has as many connections as one asks for, and never answers."""
    path = tmp_path / "ceph-osd.9.asok"
    with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as listener:
        listener.bind(str(path))
        listener.listen(8)
        listener.setblocking(False)
        yield listener


def test_an_osds_counters_become_rates_and_latencies(tmp_path: Path) -> None:
    daemon = osd()
    watched = Watched(tmp_path)
    with PerfSocket(tmp_path / "ceph-osd.3.asok", daemon.answer):
        watched.look()
        daemon.began -= 10
        points = watched.look(10)
    assert points["osd.3.osd.op_w"] == pytest.approx(OPS, rel=0.05)
    assert points["osd.3.osd.op_w_latency.last_interval_avg"] == pytest.approx(LATENCY)
    assert points["osd.3.daemon.up"] == 1


def test_sockets_are_found_in_both_layouts(short_path: Path) -> None:
    daemon = osd()
    (short_path / "fsid").mkdir()
    with (
        PerfSocket(short_path / "ceph-osd.1.asok", daemon.answer),
        PerfSocket(short_path / "fsid" / "ceph-client.rgw.a.b.42.9419.asok", daemon.answer),
    ):
        points = Watched(short_path).look()
    assert points["osd.1.daemon.up"] == points["rgw.a_b.daemon.up"] == 1


def test_a_silent_daemon_holds_up_nobody_and_is_left_alone_for_a_while(
    tmp_path: Path, silent: socket.socket
) -> None:
    daemon = osd()
    watched = Watched(tmp_path, timeout=0.5)
    with PerfSocket(tmp_path / "ceph-osd.1.asok", daemon.answer):
        assert watched.look()["osd.1.daemon.up"] == 1
        silent.accept()[0].close()
        assert watched.look()["osd.1.daemon.up"] == 1
        with pytest.raises(BlockingIOError):  # nobody has called again
            silent.accept()


def test_a_daemon_that_died_is_shown_down_as_long_as_its_socket_is_there(tmp_path: Path) -> None:
    path = tmp_path / "ceph-osd.1.asok"
    watched = Watched(tmp_path)
    listener = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
    listener.bind(str(path))
    listener.listen(8)
    answering = threading.Thread(target=answer_all, args=(listener, osd(), 3), daemon=True)
    answering.start()
    assert watched.look()["osd.1.daemon.up"] == 1
    answering.join(5)
    listener.close()  # the file stays, as after a kill -9
    assert watched.look() == {"osd.1.daemon.up": 0}
    assert watched.look() == {"osd.1.daemon.up": 0}
    path.unlink()
    assert watched.look() == {}


def answer_all(listener: socket.socket, daemon: Daemon, times: int) -> None:
    for _ in range(times):
        wire, _ = listener.accept()
        with wire:
            reply = daemon.answer(json.loads(wire.recv(4096).rstrip(b"\0")))
            wire.sendall(len(reply).to_bytes(4, "big") + reply)


def test_a_restart_gives_a_gap_and_neither_a_spike_nor_a_negative_rate(tmp_path: Path) -> None:
    path = tmp_path / "ceph-osd.1.asok"
    watched = Watched(tmp_path)
    old, young = osd(), osd()
    with PerfSocket(path, old.answer):
        watched.look()
        old.began -= 1000
        watched.look()
    with PerfSocket(path, young.answer):
        after = watched.look()
        young.began -= 10
        then = watched.look()
    assert "osd.1.osd.op_w" not in after
    assert then["osd.1.osd.op_w"] == pytest.approx(OPS, rel=0.05)


def test_counters_that_a_daemon_did_not_have_at_first_are_noticed(tmp_path: Path) -> None:
    daemon = osd()
    whole, part = daemon.schema, dict(daemon.schema)
    del part["osd"]
    daemon.schema, whole_dump = part, daemon.dump
    daemon.dump = {section: whole_dump[section] for section in part}
    watched = Watched(tmp_path)
    with PerfSocket(tmp_path / "ceph-mds.a.asok", daemon.answer):
        assert "mds.a.osd.numpg" not in watched.look()
        daemon.schema, daemon.dump = whole, whole_dump
        assert "mds.a.osd.numpg" in watched.look()


def test_nonsense_is_reported_and_the_others_are_heard(
    tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    def nonsense(command: dict[str, Any]) -> bytes:
        return b'{"fsid": "f", "osd": {"op": {"type": "?"}}}'

    with (
        PerfSocket(tmp_path / "ceph-osd.1.asok", nonsense),
        PerfSocket(tmp_path / "ceph-osd.2.asok", osd().answer),
    ):
        points = Watched(tmp_path).look()
    assert points["osd.2.daemon.up"] == 1
    assert "Cannot parse" in caplog.text
