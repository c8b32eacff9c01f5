"""carbon-cache in the whole stack: cthulhu's own series, a kill, and what is gone."""

from __future__ import annotations

import os
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
import whisper

from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.salt_cluster import SaltCluster
from calamari_demo.server import METRICS_INTERVAL, CalamariServer
from cthulhu.config import Config
from cthulhu.rpc.client import LostRemote, RpcClient
from tests.fixtures.ceph import WEB_OFFSET, NewPath
from tests.fixtures.stack import Calamari
from tests.fixtures.whisper_files import is_created

from .carbons import listening_ports

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

RSS = "calamari.cthulhu.rss_bytes"


def store(calamari: Calamari) -> Path:
    return Config.load(calamari.config).whisper_path


def path_of(root: Path, series: str) -> Path:
    return root.joinpath(*series.split(".")).with_suffix(".wsp")


def points(calamari: Calamari, series: str, since: float) -> dict[int, float | None]:
    """Moment to value, None where there is none, from `since` to the newest point."""
    path = path_of(store(calamari), series)
    if not is_created(path):
        return {}
    (start, _, step), values = whisper.fetch(str(path), since - METRICS_INTERVAL)
    found = {start + n * step: value for n, value in enumerate(values)}
    known = [moment for moment, value in found.items() if value is not None]
    return {at: value for at, value in found.items() if known and at <= max(known)}


def newest(calamari: Calamari, series: str, since: float) -> int:
    """The moment of the newest point after `since`; 0: there is none."""
    return max(points(calamari, series, since), default=0)


def test_cthulhu_tells_how_it_is(calamari: Calamari) -> None:
    since = time.time()
    calamari.admin.get(calamari.cluster_path("osd"))
    root = store(calamari)
    prefix = f"calamari.cthulhu.cluster.{calamari.fsid}"
    wanted = [
        *(f"calamari.cthulhu.{name}" for name in ("ru_utime", "ru_maxrss", "rss_bytes", "streams")),
        "calamari.cthulhu.rpc.osd.count",
        "calamari.cthulhu.rpc.osd.mean_ms",
        "calamari.cthulhu.hub.longest_stall_ms",
        "calamari.cthulhu.requests.submitted",
        "calamari.cthulhu.journal.queue",
        "calamari.cthulhu.gateway.connected",
        f"{prefix}.age_seconds",
        f"{prefix}.map.osd_map.age_seconds",
    ]
    calamari.wait_for(lambda: newest(calamari, RSS, since), 4 * METRICS_INTERVAL + 30)
    calamari.wait_for(lambda: all(path_of(root, name).exists() for name in wanted), 30)
    pid = calamari.server.pids()["cthulhu"]
    resident = int(Path(f"/proc/{pid}/statm").read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE")
    last = [value for value in points(calamari, RSS, since).values() if value][-1]
    assert last == pytest.approx(resident, rel=0.3)
    connected = points(calamari, "calamari.cthulhu.gateway.connected", since)
    assert [value for value in connected.values() if value is not None][-1] == 1


def test_carbon_cache_listens_on_its_three_ports_of_the_loopback(calamari: Calamari) -> None:
    pid = calamari.server.pids()["carbon-cache"]
    assert pid is not None
    assert listening_ports(pid) == set(calamari.server.carbon_ports())
    table = Path("/proc/net/tcp").read_text().splitlines()[1:]
    ours = {f"{port:04X}" for port in calamari.server.carbon_ports()}
    addresses = {row.split()[1].split(":")[0] for row in table if row.split()[1][9:] in ours}
    assert addresses == {"0100007F"}


def test_a_kill_and_restart_of_carbon_cache_loses_no_more_than_one_interval(
    calamari: Calamari,
) -> None:
    since = time.time()
    calamari.wait_for(lambda: newest(calamari, RSS, since), 4 * METRICS_INTERVAL + 30)
    calamari.kill("carbon-cache")
    time.sleep(1.5 * METRICS_INTERVAL)  # a point at least comes to nobody
    calamari.start("carbon-cache")
    started = time.time()
    calamari.wait_for(
        lambda: newest(calamari, RSS, since) > started + METRICS_INTERVAL,
        6 * METRICS_INTERVAL + 60,
        why="points after the restart",
    )
    values = list(points(calamari, RSS, since).values())
    known = [value for value in values if value is not None]
    assert len(values) - len(known) <= 1, values
    assert max(known) < 2 * min(known), "no wrong spike"


@pytest.fixture
def impatient(
    ceph: CephCluster, salt_cluster: SaltCluster, new_path: NewPath, port_band: int
) -> Iterator[CalamariServer]:
    """A second gateway and cthulhu, which archive after nine seconds."""
    server = CalamariServer(
        new_path("srv-tidy"),
        port_band + WEB_OFFSET + 9,
        salt_cluster.master_config,
        {"graphite": {"archive_after_days": "0.0001"}},
    )
    server.configure()
    server.initialize()
    yield server
    server.stop()


def test_series_of_an_osd_and_a_pool_that_are_gone_are_archived_and_that_is_an_event(
    calamari: Calamari, impatient: CalamariServer
) -> None:
    config = Config.load(impatient.config)
    prefix = f"ceph.cluster.{calamari.fsid}"
    removed = "00000000-0000-4000-8000-000000000000"
    gone = [
        f"{prefix}.osd.77.osd.op_r",
        f"{prefix}.pool.4711.num_read",
        f"ceph.cluster.{removed}.osd.77.osd.op_r",
    ]
    host = calamari.cluster.hosts[0].fqdn.replace(".", "_")
    kept = [
        f"{prefix}.osd.0.osd.op_r",
        f"{prefix}.pool.all.num_read",
        f"servers.{host}.loadavg.01",
    ]
    for series in (*gone, *kept):
        path = path_of(config.whisper_path, series)
        path.parent.mkdir(parents=True)
        whisper.create(str(path), [(10, 100)])
        whisper.update(str(path), 1.0)
    for name in ("salt-gateway", "cthulhu"):
        impatient.launch(name)
    client = RpcClient(config.rpc_socket, timeout=10)

    def told() -> list[str]:
        try:
            rows = client.list("event").decode()
        except LostRemote:
            return []
        return [row["message"] for row in rows if row["message"].startswith("Archived")]

    said = calamari.wait_for(lambda: len(rows := told()) >= len(gone) and rows, 150, 0.5)
    assert sorted(message.partition(",")[0] for message in said) == [
        "Archived the metrics of OSD 77",
        f"Archived the metrics of cluster {removed}",
        "Archived the metrics of pool 4711",
    ]
    for series in gone:
        assert not path_of(config.whisper_path, series).exists()
        day = next(config.archive_path.glob("20*"))
        assert path_of(day, series).exists()
    assert all(path_of(config.whisper_path, series).exists() for series in kept)
