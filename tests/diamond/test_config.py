"""The configuration files: for our runner, and for Diamond's own program just as well."""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

import pytest
from diamond.utils.config import load_config

from calamari_diamond import config
from calamari_diamond.runner import ConfigurationError, Runner, load_collector


def written(directory: Path, **settings: object) -> Path:
    host = config.HostConfig(fqdn="ceph1.example.com", spool_dir=directory / "spool", **settings)  # type: ignore[arg-type]
    config.write(host, directory)
    return directory / "diamond.conf"


def test_diamond_reads_what_we_write(tmp_path: Path) -> None:
    read = load_config(str(written(tmp_path, interval=30)))
    assert read["collectors"]["collectorsDefault"]["hostname"] == "ceph1_example_com"
    assert read["collectors"]["collectorsDefault"]["interval"] == "30"
    assert read["collectors"]["CPUCollector"]["enabled"] is True
    assert read["handlers"]["CalamariHandler"]["own_prefix"] == "servers.ceph1_example_com.diamond"


def test_all_collectors_are_found_and_ours_have_threads_of_their_own(tmp_path: Path) -> None:
    runner = Runner(written(tmp_path))
    names = {lane.name for lane in runner.lanes}
    assert names == {"host", "CephDaemonCollector", "CephClusterCollector"}
    [host] = [lane for lane in runner.lanes if lane.name == "host"]
    assert {one.name for one in host._collectors} == {
        "CPUCollector",
        "DiskSpaceCollector",
        "DiskUsageCollector",
        "LoadAverageCollector",
        "MemoryCollector",
        "NetworkCollector",
    }


def test_a_collector_that_does_not_exist_is_named(tmp_path: Path) -> None:
    with pytest.raises(ConfigurationError, match="NoSuchCollector"):
        load_collector("NoSuchCollector", [config.stock_collectors()])


def test_writing_again_changes_nothing_and_a_new_setting_does(tmp_path: Path) -> None:
    host = config.HostConfig(fqdn="a.b")
    assert config.write(host, tmp_path)
    assert not config.write(host, tmp_path)
    assert config.write(config.HostConfig(fqdn="a.b", carbon_port=2013), tmp_path)


def test_an_operators_own_collector_stays_and_one_of_ours_that_is_gone_goes(tmp_path: Path) -> None:
    own = tmp_path / "collectors/UptimeCollector.conf"
    ours = tmp_path / "collectors/OldCollector.conf"
    own.parent.mkdir()
    own.write_text("enabled = True\n")
    ours.write_text(f"{config.HEAD}enabled = True\n")
    config.write(config.HostConfig(fqdn="a.b"), tmp_path)
    assert own.exists()
    assert not ours.exists()


@pytest.mark.parametrize(
    ("device", "wanted"),
    [
        ("sda", True),
        ("sdaa", True),
        ("vdb", True),
        ("xvda", True),
        ("nvme0n1", True),
        ("dm-3", True),
        ("md127", True),
        ("sda1", False),
        ("nvme0n1p2", False),
        ("loop0", False),
        ("sr0", False),
    ],
)
def test_whole_disks_and_what_is_made_of_them_are_watched(device: str, wanted: bool) -> None:
    assert bool(re.match(config.DEVICES, device)) == wanted


@pytest.mark.parametrize(
    ("name", "wanted"),
    [("eth0", True), ("bond0", True), ("enp3s0f1", True), ("eth0.100", False), ("veth1", False)],
)
def test_real_interfaces_are_watched_and_their_vlans_are_not(name: str, wanted: bool) -> None:
    assert bool(re.fullmatch(config.INTERFACES, name)) == wanted


def test_the_command_says_whether_anything_changed(tmp_path: Path) -> None:
    argv = [sys.executable, "-m", "calamari_diamond.config", "--dir", str(tmp_path)]
    argv += ["--fqdn", "a.b", "--carbon", "127.0.0.1:2003"]
    said = [subprocess.run(argv, capture_output=True, text=True, check=True) for _ in range(2)]
    assert [one.stdout.strip() for one in said] == ["changed", "unchanged"]
    wrong = subprocess.run([*argv, "--carbon", "nowhere"], capture_output=True, text=True)
    assert wrong.returncode == 1
    assert "Traceback" not in wrong.stderr
