"""How long series are kept, and carbon's files that say so."""

from __future__ import annotations

import configparser
from dataclasses import replace
from pathlib import Path

import pytest
import whisper

from cthulhu.config import Config, ConfigError
from cthulhu.metrics.carbon_files import caches, files
from cthulhu.metrics.storage_classes import (
    AGGREGATIONS,
    aggregation_of,
    class_of,
    retentions,
    storage_classes,
)

SHIPPED = Path(__file__).resolve().parents[2] / "conf"
INTERVALS = [1, 5, 10, 30, 60, 120, 300, 420, 900, 3600]


def config(tmp_path: Path, text: str = "") -> Config:
    path = tmp_path / "calamari.conf"
    path.write_text(f"[graphite]\n{text}")
    return Config.load(path)


@pytest.mark.parametrize("interval", INTERVALS)
def test_whisper_accepts_the_archives_of_every_interval_and_the_first_is_the_interval(
    interval: int,
) -> None:
    for one in storage_classes(interval):
        whisper.validateArchiveList(list(one.archives))
        assert one.archives[0][0] == (max(interval, 60) if one.name == "carbon" else interval)


@pytest.mark.parametrize("interval", INTERVALS)
def test_carbon_reads_the_same_archives_out_of_its_file(interval: int) -> None:
    for one in storage_classes(interval):
        read = [whisper.parseRetentionDef(part) for part in retentions(one.archives).split(",")]
        assert tuple((step, int(points)) for step, points in read) == one.archives


@pytest.mark.parametrize(
    ("series", "kept"),
    [
        ("ceph.cluster.f.osd.1.osd.op_r", "60s:1d,15m:7d"),
        ("ceph.cluster.f.osds.up", "60s:7d,15m:1y"),
        ("ceph.cluster.f.pool.1.num_read", "60s:7d,15m:1y"),
        ("ceph.cluster.f.mons.total", "60s:7d,15m:1y"),
        ("servers.h.loadavg.01", "60s:7d,15m:1y"),
        ("servers.h.cpu.total.user", "60s:7d,15m:1y"),
        ("servers.h.cpu.cpu11.user", "60s:1d,15m:7d"),
        ("carbon.agents.h-a.creates", "60s:90d"),
        ("calamari.cthulhu.rss_bytes", "60s:7d,15m:1y"),
        ("something.else", "60s:1d,15m:7d"),
    ],
)
def test_each_series_has_its_class(series: str, kept: str) -> None:
    assert retentions(class_of(storage_classes(60), series).archives) == kept


def test_a_file_has_the_size_that_its_class_says(tmp_path: Path) -> None:
    for one in storage_classes(60):
        path = tmp_path / one.name
        whisper.create(str(path), list(one.archives))
        assert path.stat().st_size == one.file_bytes


@pytest.mark.parametrize(
    ("series", "method"),
    [
        ("calamari.cthulhu.rpc.osd.max_ms", "max"),
        ("calamari.cthulhu.rpc.osd.count", "sum"),
        ("calamari.cthulhu.ru_utime", "last"),
        ("ceph.cluster.f.health.status", "max"),
        ("ceph.cluster.f.osd.1.daemon.uptime", "last"),
        ("ceph.cluster.f.osd.1.osd.op_r", "average"),
    ],
)
def test_what_becomes_of_finer_points(series: str, method: str) -> None:
    assert aggregation_of(series).method == method
    assert method in whisper.aggregationMethods
    assert AGGREGATIONS[-1].pattern == ".*"


def test_the_shipped_files_are_those_of_the_shipped_settings() -> None:
    shipped = replace(
        Config.load(SHIPPED / "calamari.conf"), carbon_config=Path("/etc/calamari/carbon")
    )
    two = replace(shipped, carbon_query=("127.0.0.1:7002:a", "127.0.0.1:7102:b"))
    wanted = files(shipped) | {"relay.conf": files(two)["relay.conf"]}
    for name, text in wanted.items():
        assert (SHIPPED / "carbon" / name).read_text() == text, name


def test_nothing_but_the_line_receiver_leaves_the_loopback(tmp_path: Path) -> None:
    carbon = configparser.ConfigParser()
    carbon.read_string(files(config(tmp_path, "carbon_bind = 10.1.2.3\n"))["carbon.conf"])
    bound = {key: value for key, value in carbon["cache"].items() if key.endswith("_interface")}
    assert bound == {
        "line_receiver_interface": "10.1.2.3",
        "pickle_receiver_interface": "127.0.0.1",
        "cache_query_interface": "127.0.0.1",
    }


def test_several_caches_stand_behind_a_relay_on_ports_of_their_own(tmp_path: Path) -> None:
    settings = config(
        tmp_path, "carbon_line = 127.0.0.1:3000\ncarbon_query = 127.0.0.1:7002:a,127.0.0.1:7102:b\n"
    )
    assert [(one.instance, one.line, one.pickle, one.query) for one in caches(settings)] == [
        ("a", 3100, 3101, 7002),
        ("b", 3200, 3201, 7102),
    ]
    written = files(settings)
    assert "127.0.0.1:3000 proto tcp" in written["relay.conf"]
    assert "127.0.0.1:3100=a proto tcp\n        127.0.0.1:3200=b proto tcp" in written["relay.conf"]
    carbon = configparser.ConfigParser()
    carbon.read_string(written["carbon.conf"])
    assert carbon["cache:b"]["line_receiver_port"] == "3200"


@pytest.mark.parametrize(
    ("text", "named"),
    [
        ("interval = 7", "interval"),
        ("interval = 0", "interval"),
        ("interval = 7200", "interval"),
        ("carbon_line = nowhere", "carbon_line"),
        ("carbon_line = 127.0.0.1:70000", "carbon_line"),
        ("carbon_query = 127.0.0.1:a:b", "carbon_query"),
        ("carbon_query = 127.0.0.1:7002,127.0.0.1:7102", "instance"),
        ("carbon_query = 127.0.0.1:7002:a,127.0.0.1:7102:a", "instance"),
        ("cluster_servers = somewhere", "cluster_servers"),
        ("archive_after_days = -1", "days"),
        ("preallocate = perhaps", "preallocate"),
    ],
)
def test_a_setting_that_makes_no_sense_is_named(tmp_path: Path, text: str, named: str) -> None:
    with pytest.raises(ConfigError, match=named):
        config(tmp_path, text)


def test_no_carbon_is_a_setting_too(tmp_path: Path) -> None:
    settings = config(tmp_path, "carbon_line =\ncarbon_query =\n")
    assert settings.carbon_line is None
    assert settings.carbon_query == ()
