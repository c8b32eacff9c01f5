"""The program collects in each interval, exits on a signal, and survives a failing collector."""

from __future__ import annotations

import signal
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import pytest

from calamari_diamond import config
from calamari_diamond.spool import Spool
from calamari_sim.perf_sockets import Daemon, PerfSocket

from .receiver import Receiver

pytestmark = pytest.mark.thorough

RECORDING = Path(__file__).parents[1] / "fixtures/recorded/osd_16.2.15.json"
FAILING = """
import diamond.collector


class FailingCollector(diamond.collector.Collector):
    def collect(self):
        raise RuntimeError("as collectors do")
"""


def start(directory: Path, port: int, **settings: Any) -> subprocess.Popen[str]:
    host = config.HostConfig(
        fqdn="h",
        carbon_port=port,
        interval=1,
        spool_dir=directory / "spool",
        run_dirs=[str(directory)],
        ceph_conf=[str(directory / "none.conf")],
        **settings,
    )
    config.write(host, directory / "etc")
    argv = [sys.executable, "-m", "calamari_diamond", "--config", directory / "etc/diamond.conf"]
    return subprocess.Popen(argv, stderr=subprocess.PIPE, text=True)


def end(process: subprocess.Popen[str]) -> str:
    process.send_signal(signal.SIGTERM)
    said = process.communicate(timeout=30)[1]
    assert process.returncode == 0
    return said


def test_every_interval_has_one_point_of_each_series(tmp_path: Path) -> None:
    daemon = Daemon(RECORDING, "f")
    with Receiver() as carbon, PerfSocket(tmp_path / "ceph-osd.0.asok", daemon.answer):
        process = start(tmp_path, carbon.port)
        deadline = time.monotonic() + 30
        wanted = "ceph.cluster.f.osd.0.osd.op_w "
        while sum(line.startswith(wanted) for line in carbon.lines) < 4:
            assert time.monotonic() < deadline
            time.sleep(0.05)
        assert "Traceback" not in end(process)
    seen = [tuple(line.split()[::2]) for line in carbon.lines]
    assert len(seen) == len(set(seen))
    names = {name for name, _ in seen}
    assert {"servers.h.loadavg.01", "servers.h.memory.MemFree"} <= names
    assert "servers.h.cpu.total.idle" in names
    assert "servers.h.diamond.points_sent" in names


def test_no_rate_of_the_first_moment_is_published(tmp_path: Path) -> None:
    with Receiver() as carbon:
        process = start(tmp_path, carbon.port)
        carbon.wait_for(60, 30)
        end(process)
    idle = [float(line.split()[1]) for line in carbon.lines if ".cpu.total." in line]
    by_stamp: dict[str, float] = {}
    for line in carbon.lines:
        name, value, stamp = line.split()
        if ".cpu.total." in name and ".guest" not in name:
            by_stamp[stamp] = by_stamp.get(stamp, 0) + float(value)
    assert idle
    assert all(80 < total < 120 for total in by_stamp.values()), by_stamp


def test_a_collector_that_fails_is_reported_once_and_the_others_go_on(tmp_path: Path) -> None:
    (tmp_path / "own").mkdir()
    (tmp_path / "own/failing.py").write_text(FAILING)
    with Receiver() as carbon:
        host = config.HostConfig(fqdn="h", stock_collectors=config.stock_collectors())
        own = tmp_path / "etc/collectors/FailingCollector.conf"
        own.parent.mkdir(parents=True)
        own.write_text("enabled = True\n")
        places = f"{tmp_path / 'own'}, {host.stock_collectors}"
        process = start(tmp_path, carbon.port, stock_collectors=Path(places))
        deadline = time.monotonic() + 30
        while len({line.split()[2] for line in carbon.lines}) < 4:
            assert time.monotonic() < deadline
            time.sleep(0.05)
        said = end(process)
    assert said.count("FailingCollector failed") == 1
    assert any("loadavg.01" in line for line in carbon.lines)


def test_at_the_end_what_was_not_sent_is_kept(tmp_path: Path) -> None:
    with Receiver() as gone:
        pass
    process = start(tmp_path, gone.port)
    spool = tmp_path / "spool"
    deadline = time.monotonic() + 30
    while not list(spool.glob("*.points")):
        assert time.monotonic() < deadline
        time.sleep(0.05)
    end(process)
    assert Spool(spool, 1 << 20).points > 20


def test_a_missing_configuration_is_said_in_one_line(tmp_path: Path) -> None:
    argv = [sys.executable, "-m", "calamari_diamond", "--config", str(tmp_path / "no.conf")]
    done = subprocess.run(argv, capture_output=True, text=True)
    assert done.returncode == 1
    assert "Traceback" not in done.stderr


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGINT])
def test_it_ends_soon(tmp_path: Path, number: int) -> None:
    with Receiver() as carbon:
        process = start(tmp_path, carbon.port)
        carbon.wait_for(1, 30)
        process.send_signal(number)
        process.communicate(timeout=30)
