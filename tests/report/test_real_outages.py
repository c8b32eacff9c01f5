"""The report's times agree with a writer's own log and with a stopwatch. Timers are not scaled."""

from __future__ import annotations

import signal
import subprocess
import sys
import time
from contextlib import contextmanager
from itertools import pairwise

import pytest

from calamari_demo import processes
from tests.problems.night import small_cluster

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(900)]

TOLERANCE_SECONDS = 30
HEARTBEAT_SECONDS = 7
"""Each reading lacks the time since the last heartbeat, and is rounded."""
FIGURES = "available", "blocked", "unobserved", "reduced_redundancy"
WRITER = """
import itertools, rados, sys, time
with rados.Rados(conffile=sys.argv[1]) as cluster, cluster.open_ioctx("data") as pool:
    for number in itertools.count():
        pool.write_full(f"object-{number % 64}", b"data")
        print(time.time(), flush=True)
        time.sleep(0.2)
"""


@pytest.fixture(scope="module")
def site(bare, tmp_path_factory):
    with small_cluster(bare, tmp_path_factory.mktemp("r"), "site", osds=3, hosts=3) as ceph:
        ceph.command("osd pool set", pool="data", var="min_size", val="2")
        yield ceph


def figures(server):
    """Add two months, because one may end during the test."""
    rows = [*server.admin.get("report?month=last").json(), *server.admin.get("report").json()]
    return {name: sum(row[f"{name}_seconds"] for row in rows) for name in FIGURES}


def when_available(server):
    before = figures(server)["available"]
    server.wait_for(lambda: figures(server)["available"] > before + 12, 180, 0.5)
    return figures(server)


@contextmanager
def counted(server):
    """Yield what the report has added, which is filled in once the cluster is available again."""
    before, added = when_available(server), {}
    yield added
    added |= {name: value - before[name] for name, value in when_available(server).items()}


def test_an_outage_of_three_minutes_is_as_long_as_a_writer_has_waited(bare, site, tmp_path):
    log = tmp_path / "writes"
    with log.open("w") as output:
        words = [sys.executable, "-c", WRITER, site.directory / "ceph.conf"]
        writer = subprocess.Popen(words, stdout=output)
    try:
        bare.wait_for(log.read_text, 60)
        with counted(bare) as added:
            for name in ("osd.1", "osd.2"):
                site.kill_daemon(name)
            time.sleep(180)
            for name in ("osd.1", "osd.2"):
                site.start_daemon(name)
    finally:
        writer.kill()
        writer.wait()
    waited = max(end - start for start, end in pairwise(map(float, log.read_text().split())))
    print(f"The writer waited {waited:.0f} s: {added}")
    assert waited >= 180
    assert added["blocked"] == pytest.approx(waited, abs=TOLERANCE_SECONDS)
    assert added["reduced_redundancy"] == pytest.approx(waited, abs=TOLERANCE_SECONDS)
    assert bare.admin.get("report").json()[0]["incidents"]


@contextmanager
def ended(server, number):
    names = "salt-gateway", "cthulhu", "web"
    for name in reversed(names):
        server.kill(name, number)
    yield
    for name in names:
        server.start(name)


def stopped(server, _site):
    return ended(server, signal.SIGTERM)


def killed(server, _site):
    return ended(server, signal.SIGKILL)


@contextmanager
def frozen(server, _site):
    own = [found for found in processes.find(server.server.directory) if found.name == "cthulhu"]
    for process in own:
        processes.send(process.pid, signal.SIGSTOP)
    try:
        yield
    finally:
        for process in own:
            processes.send(process.pid, signal.SIGCONT)


@contextmanager
def without_manager(_server, site):
    site.kill_daemon("mgr.x")
    yield
    site.start_daemon("mgr.x")


@contextmanager
def without_contact(_server, site):
    site.stop(signal.SIGKILL)
    yield
    site.start()


@pytest.mark.parametrize(
    ("loss", "seconds"),
    [(stopped, 180), (killed, 60), (frozen, 60), (without_manager, 60), (without_contact, 60)],
)
def test_time_without_observation_is_never_available(bare, site, loss, seconds):
    with counted(bare) as added:
        with loss(bare, site):
            began = time.monotonic()
            time.sleep(seconds)
        lasted = time.monotonic() - began
    print(f"{loss.__name__} for {lasted:.0f} s: {added}")
    assert added["unobserved"] >= seconds - HEARTBEAT_SECONDS
    # Ceph's daemons take their own time to report again
    if loss in (stopped, killed, frozen):
        assert added["unobserved"] <= lasted + TOLERANCE_SECONDS
        assert added["blocked"] == 0
