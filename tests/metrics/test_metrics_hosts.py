"""From the daemons to whisper, on a real cluster: right figures, and few of them lost to any death."""

from __future__ import annotations

import re
import signal
import statistics
import subprocess
import time
from collections.abc import Iterator
from datetime import datetime

import pytest

from calamari_demo import ports, processes
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec, Host
from calamari_demo.errors import CommandFailed
from tests.fixtures.ceph import NewPath

from .metrics_store import MetricsStore

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

INTERVAL = 4
POOL = "rbd"
NAME = re.compile(r"(servers|ceph)(\.[A-Za-z0-9_-]+)+")
ROUNDS = 3


@pytest.fixture(scope="module")
def store(new_path: NewPath) -> Iterator[MetricsStore]:
    """A cluster of its own: monitors are killed here. They notice a dead leader within four seconds."""
    band = ports.claim_band(600)
    # heartbeats are slow on a machine that does much else, and that is no concern of these tests
    extra = {"global": {"mon_warn_on_slow_ping_time": "60000"}, "mon": {"mon_lease": "2"}}
    # After an asynchronous recovery, a restarted OSD would take minutes to be a primary again
    extra["osd"] = {"osd_async_recovery_min_cost": str(2**31), "osd_recovery_sleep_hdd": "0"}
    spec = ClusterSpec(base_port=band.start, store="bluestore", extra_conf=extra)
    cluster = CephCluster.create(new_path("m"), spec)
    cluster.wait_for_health()
    made = MetricsStore(new_path("mstore"), cluster, band.start + 530, INTERVAL)
    made.start()
    made.wait_for("client_io.write_op_per_sec", 0)
    yield made
    made.stop()
    cluster.destroy()
    band.release()


@pytest.fixture(scope="module")
def busy(store: MetricsStore) -> Iterator[MetricsStore]:
    """The store of a cluster that is written to all the time, a little."""
    argv = ["rados", "-c", str(store.cluster.conf), "-p", POOL, "bench", "600", "write"]
    argv += ["-b", "4096", "-t", "1", "--no-cleanup", "--run-name", "load"]
    bench = subprocess.Popen(argv, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    since = time.time()
    # the first interval with load is not a whole one
    processes.wait_until(lambda: time.time() > since + 2 * INTERVAL, 3 * INTERVAL)
    yield store
    bench.kill()
    bench.wait()


def sleep_intervals(count: float) -> None:
    """Let the hosts collect so many times; there is nothing to wait for but the time."""
    time.sleep(count * INTERVAL)


def assert_at_most_one_missing(
    store: MetricsStore, name: str, since: float, down: float = 0.0
) -> None:
    """No more than one interval without a point since then, and no point far above the others.

    `down`: for so many seconds there was nobody to collect anything; whole intervals of that are
    nobody's fault (a loaded machine takes its time to start a process).
    """
    # the last interval may not have been collected yet
    points = store.points(name, since, time.time() - 1.5 * INTERVAL)
    values = [value for value in points.values() if value is not None]
    assert len(points) - len(values) <= 1 + int(down / INTERVAL), f"{name}: {points}"
    assert min(values) >= 0
    assert max(values) <= 4 * statistics.median(values) + 10, f"{name}: {points}"


def pool_id(store: MetricsStore) -> int:
    pools = store.cluster.command("osd lspools")
    return next(pool["poolnum"] for pool in pools if pool["poolname"] == POOL)


def test_rados_bench_is_seen_in_pool_and_osd_io_within_ten_percent(store: MetricsStore) -> None:
    """Operations in every round; latencies in one of three, since rados bench adds to the OSDs' what
    this machine's other load does to rados bench itself."""
    ratios = []
    for _ in range(ROUNDS):
        ratios.append(bench_once(store))
        if 0.9 <= ratios[-1] <= 1.1:
            return
    pytest.fail(f"OSD latency / rados bench's average latency: {ratios}")


def bench_once(store: MetricsStore) -> float:
    sleep_intervals(1)
    began = time.time()
    argv = ["rados", "-c", str(store.cluster.conf), "-p", POOL, "bench", "8", "write"]
    said = processes.run([*argv, "-b", str(1 << 20), "-t", "1", "--no-cleanup"], timeout=60).stdout
    ended = time.time()
    writes = int(found(r"Total writes made:\s+(\d+)", said))
    latency = float(found(r"Average Latency\(s\):\s+([\d.]+)", said))
    sleep_intervals(3)
    until = ended + 2 * INTERVAL
    in_pool = total(store, f"pool.{pool_id(store)}.num_write", began, until)
    assert in_pool == pytest.approx(writes, rel=0.1)
    assert total(store, "client_io.write_op_per_sec", began, until) == pytest.approx(
        writes, rel=0.1
    )
    osds = store.cluster.osd_ids()
    in_osds = sum(total(store, f"osd.{osd}.osd.op_w", began, until) for osd in osds)
    assert in_osds == pytest.approx(writes, rel=0.1)
    first = store.points(f"pool.{pool_id(store)}.num_write", began, until)
    seen = min(at for at, value in first.items() if value)
    assert seen - began <= 2 * INTERVAL, "the interval in which it began, or the next"
    return mean_latency(store, osds, began, until) / latency


def found(pattern: str, text: str) -> str:
    match = re.search(pattern, text)
    assert match, text
    return match[1]


def total(store: MetricsStore, name: str, since: float, until: float) -> float:
    """A rate's sum over the time: how many there were."""
    return sum(value or 0 for value in store.points(name, since, until).values()) * INTERVAL


def mean_latency(store: MetricsStore, osds: list[int], since: float, until: float) -> float:
    """Of all writes of all OSDs: averages weighted by their operations."""
    count = spent = 0.0
    for osd in osds:
        averages = store.points(f"osd.{osd}.osd.op_w_latency.last_interval_avg", since, until)
        rates = store.points(f"osd.{osd}.osd.op_w_latency.ops", since, until)
        for at, average in averages.items():
            if average is not None:
                count += rates[at] or 0
                spent += average * (rates[at] or 0)
    return spent / count


def test_every_name_is_bounded_and_belongs_where_it_is(store: MetricsStore) -> None:
    names = {name for name in store.names() if not name.startswith(("carbon.", "calamari."))}
    assert len(names) > 500
    fsid = store.cluster.fsid
    for name in names:
        assert NAME.fullmatch(name), name
        assert not re.search(r"0x[0-9a-f]{6,}", name), name
        assert name.startswith((f"ceph.cluster.{fsid}.", "servers.node"))


def test_each_host_has_its_own_figures_and_the_cluster_its(store: MetricsStore) -> None:
    since = time.time()  # a host that has just begun has sent nothing yet, and says so
    for host in store.cluster.hosts:
        prefix = f"servers.{host.fqdn.replace('.', '_')}"
        assert store.wait_for(f"{prefix}.memory.MemTotal", since) > 1 << 30
        assert store.wait_for(f"{prefix}.diamond.points_sent", since) > 0
    assert store.wait_for("df.total_bytes", since) == pytest.approx(15 << 30, rel=0.01)
    assert store.wait_for("df.total_space", since) == pytest.approx(15 << 20, rel=0.01)
    assert store.wait_for("osds.up", since) == 3
    assert store.wait_for("mons.in_quorum", since) == 3
    assert store.wait_for("pg.active_clean", since) == store.wait_for("pg.total", since)
    assert store.wait_for("osd.2.osd.stat_bytes", since) == 5 << 30


@pytest.fixture(scope="module")
def metadata_server(store: MetricsStore) -> str:
    """The active one of a file system; they stay until the cluster goes."""
    name = store.cluster.add_mds()
    for pool in ("names", "files"):
        store.cluster.ceph("osd", "pool", "create", pool, "4", "--autoscale-mode", "off")
    store.cluster.ceph("fs", "new", "cephfs", "names", "files")
    return name


def test_an_active_metadata_server_tells_what_it_does(
    store: MetricsStore, metadata_server: str
) -> None:
    since = time.time()
    assert store.wait_for("mds.active", since + INTERVAL) == 1

    def has_inodes() -> bool:
        return any(store.points(f"{metadata_server}.mds.inodes", since, time.time()).values())

    assert processes.wait_until(has_inodes, 60, 0.25)


def test_a_killed_carbon_costs_at_most_one_interval(busy: MetricsStore) -> None:
    since = time.time()
    sleep_intervals(1)
    busy.kill_carbon()
    sleep_intervals(1.5)
    busy.start_carbon()
    sleep_intervals(3.5)
    for name in ("client_io.write_op_per_sec", "osd.0.osd.op_w", "osd.1.daemon.up"):
        assert_at_most_one_missing(busy, name, since)
    assert_at_most_one_missing(busy, "servers.node2_calamari_demo.loadavg.01", since)


def test_a_killed_diamond_costs_at_most_one_interval(busy: MetricsStore) -> None:
    """On each host; whoever supervises it starts it again at once."""
    since = time.time()
    sleep_intervals(1)
    down = 0.0
    for host in busy.cluster.hosts:
        killed = time.time()
        busy.diamond.stop_host(host, signal.SIGKILL)
        busy.diamond.start_host(host)
        # and a moment until it has looked for the first time
        down = max(down, started(busy, host, killed) - killed + 1)
    sleep_intervals(3.5)
    for name in ("client_io.write_op_per_sec", "osd.0.osd.op_w", "osd.1.daemon.up"):
        assert_at_most_one_missing(busy, name, since, down)
    assert_at_most_one_missing(busy, "servers.node2_calamari_demo.cpu.total.idle", since, down)


def started(store: MetricsStore, host: Host, since: float) -> float:
    """When a host's Diamond, started after `since`, says that it collects."""
    log = store.diamond.host_dir(host) / "diamond.log"
    moments: list[float] = []

    def it_says_so() -> bool:
        lines = [line for line in log.read_text().splitlines() if "Collecting for" in line]
        stamps = [datetime.strptime(line[:19], "%Y-%m-%d %H:%M:%S").timestamp() for line in lines]
        moments[:] = [stamp for stamp in stamps if stamp >= int(since)]
        return bool(moments)

    assert processes.wait_until(it_says_so, 60, 0.1)
    return moments[-1]


def leader_of(store: MetricsStore) -> str | None:
    """None during an election."""
    try:
        return str(store.cluster.command("quorum_status")["quorum_leader_name"]) or None
    except CommandFailed:
        return None


def test_when_the_leader_dies_another_host_takes_over(busy: MetricsStore) -> None:
    leader = leader_of(busy)
    assert leader is not None
    host = busy.cluster.host_of(f"mon.{leader}")
    others = [one for one in busy.cluster.hosts if one != host]
    names = [f"publisher.{one.fqdn.replace('.', '_')}" for one in others]
    since = time.time()
    sleep_intervals(1)
    try:
        busy.cluster.kill_daemon(f"mon.{leader}")
        killed = time.time()
        # Without a quorum there is nobody whom the hosts could ask
        assert processes.wait_until(lambda: leader_of(busy) not in (None, leader), 60, 0.1)
        without_quorum = time.time() - killed

        def somebody_else_publishes() -> bool:
            until = time.time() + INTERVAL
            return any(any(busy.points(name, killed, until).values()) for name in names)

        assert processes.wait_until(somebody_else_publishes, 4 * INTERVAL, 0.25)
        sleep_intervals(2)
        for name in ("client_io.write_op_per_sec", "pool.all.num_write", "osds.up"):
            assert_at_most_one_missing(busy, name, since, without_quorum)
    finally:
        busy.cluster.start_daemon(f"mon.{leader}")


def test_an_osds_restart_is_a_gap_and_no_spike(busy: MetricsStore) -> None:
    since = time.time()
    try:
        busy.cluster.kill_daemon("osd.1")
        sleep_intervals(1.5)
    finally:
        busy.cluster.start_daemon("osd.1")
    restarted = time.time()
    # Only primaries count writes, and other OSDs stand in for this one until it has recovered
    processes.wait_until(
        lambda: any(busy.points("osd.1.osd.op_w", restarted, time.time()).values()), 200, 1
    )
    sleep_intervals(2)
    until = time.time()
    values = [value for value in busy.points("osd.1.osd.op_w", since, until).values() if value]
    most = max(value or 0 for value in busy.points("osd.0.osd.op_w", since, until).values())
    assert any(busy.points("osd.1.osd.op_w", restarted, until).values()), "no writes were counted"
    assert 0 < min(values) <= max(values) <= 4 * most + 10
    assert None in busy.points("osd.1.osd.op_w", since, restarted + INTERVAL).values()
    assert {0.0, 1.0} <= set(busy.points("osd.1.daemon.up", since, until).values())
