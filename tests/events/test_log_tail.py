"""Log files of a host: only those below the log root, whatever the path says."""

from __future__ import annotations

import bz2
import importlib.util
import os
from pathlib import Path
from types import ModuleType

import pytest

MODULE = Path(__file__).resolve().parents[2] / "salt" / "_modules" / "log_tail.py"


@pytest.fixture
def root(tmp_path: Path) -> Path:
    root = tmp_path / "log"
    (root / "ceph").mkdir(parents=True)
    (root / "ceph" / "ceph.log").write_text("".join(f"line {n}\n" for n in range(1000)))
    (root / "syslog").write_text("one\ntwo")
    return root


@pytest.fixture
def logs(root: Path) -> ModuleType:
    spec = importlib.util.spec_from_file_location("log_tail_under_test", MODULE)
    assert spec is not None
    assert spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    vars(module)["__opts__"] = {"calamari": {"log_root": str(root)}}
    return module


def test_files_are_listed_without_compressed_and_rotated_ones(logs: ModuleType, root: Path) -> None:
    for name in ("syslog.1", "syslog.2.gz", "old.bz2", "old.xz", "old.zip", "btmp-20260101"):
        (root / name).write_text("x")
    assert logs.list_logs() == ["ceph/ceph.log", "syslog"]
    assert logs.list_logs("ceph") == ["ceph/ceph.log"]
    assert logs.list_logs("nothing") is None


def test_binary_files_are_neither_listed_nor_read(logs: ModuleType, root: Path) -> None:
    for name in ("system.journal", "wtmp", "lastlog"):
        (root / name).write_bytes(b"\0\1")
        assert logs.tail(name) is None
    assert logs.list_logs() == ["ceph/ceph.log", "syslog"]


def test_a_root_without_the_logs_of_ceph_has_no_journals(
    logs: ModuleType, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    daemon = tmp_path / "data" / "1-2-3-4-5" / "osd.0"
    daemon.mkdir(parents=True)
    (daemon / "unit.run").touch()
    monkeypatch.setattr(logs, "CEPHADMS_DATA", tmp_path / "data")
    assert logs.list_logs() == ["ceph/ceph.log", "syslog"]
    assert logs.tail("journal/1-2-3-4-5/osd.0.log") is None


def test_the_end_of_a_file_is_read(logs: ModuleType) -> None:
    found = logs.tail("ceph/ceph.log", 3)
    assert found["lines"] == "line 997\nline 998\nline 999"
    assert found["size"] > 0
    assert logs.tail("syslog", 10)["lines"] == "one\ntwo"
    assert logs.tail("syslog", 0)["lines"] == ""
    assert len(logs.tail("ceph/ceph.log", 10**6)["lines"].splitlines()) == 1000


def test_a_large_file_is_not_read_whole(
    logs: ModuleType, root: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (root / "big").write_bytes(b"x" * 99 + b"\n" + b"y" * 200_000)
    monkeypatch.setattr(logs, "MAX_BYTES", 100_000)
    lines = logs.tail("big", 5)["lines"]
    assert set(lines) == {"y"}
    assert len(lines) < 200_000


@pytest.mark.parametrize(
    "path", ["../secret", "/../secret", "ceph/../../secret", "../log2/secret", "a\0b", "ceph", "no"]
)
def test_nothing_outside_of_the_root_is_read(logs: ModuleType, root: Path, path: str) -> None:
    (root.parent / "secret").write_text("secret")
    (root.parent / "log2").mkdir()
    (root.parent / "log2" / "secret").write_text("secret")
    assert logs.tail(path) is None


def test_links_out_of_the_root_lead_nowhere(logs: ModuleType, root: Path) -> None:
    beside = root.parent / "log2"
    beside.mkdir()
    (beside / "secret").write_text("secret")
    (root / "stolen").symlink_to(beside / "secret")
    (root / "aside").symlink_to(beside)
    (root / "again.log").symlink_to(root / "syslog")
    assert logs.list_logs() == ["again.log", "ceph/ceph.log", "syslog"]
    assert logs.tail("stolen") is None
    assert logs.tail("aside/secret") is None
    assert logs.list_logs("aside") is None
    assert logs.tail("again.log")["lines"] == "one\ntwo"


@pytest.fixture
def by_default(logs: ModuleType, root: Path) -> ModuleType:
    """Without `log_root`, and with `root` in the place of /var/log."""
    vars(logs).update(__opts__={}, DEFAULT_ROOT=root)
    (root / "auth.log").write_text("secret")
    (root / "apt").mkdir()
    (root / "apt" / "history.log").write_text("secret")
    return logs


def test_by_default_only_the_logs_of_ceph_are_served(by_default: ModuleType, root: Path) -> None:
    (root / "radosgw").mkdir()
    (root / "radosgw" / "gateway.log").write_text("a line")
    assert by_default.list_logs() == ["ceph/ceph.log", "radosgw/gateway.log"]
    assert by_default.tail("ceph/ceph.log", 1)["lines"] == "line 999"
    for path in ("auth.log", "/syslog", "ceph/../auth.log", "apt/history.log"):
        assert by_default.tail(path) is None
    assert by_default.list_logs("apt") is by_default.list_logs("..") is None


def test_a_link_among_the_logs_of_ceph_opens_no_other(by_default: ModuleType, root: Path) -> None:
    (root / "ceph" / "linked.log").symlink_to(root / "auth.log")
    (root / "ceph" / "up").symlink_to(root)
    assert by_default.list_logs() == ["ceph/ceph.log"]
    assert by_default.list_logs("ceph/up") is None
    assert by_default.tail("ceph/linked.log") is by_default.tail("ceph/up/auth.log") is None


def test_a_directory_that_becomes_a_link_before_the_file_is_opened_leads_nowhere(
    by_default: ModuleType, root: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    directory, plain_open = root / "ceph" / "cluster", os.open
    directory.mkdir()

    def swap_and_open(path: Path, flags: int) -> int:
        directory.rmdir()
        directory.symlink_to(root)
        return plain_open(path, flags)

    with monkeypatch.context() as patch:
        patch.setattr(os, "open", swap_and_open)
        assert by_default.tail("ceph/cluster/auth.log") is None


def test_the_logs_of_ceph_may_be_on_another_disk(by_default: ModuleType, root: Path) -> None:
    (root / "ceph").symlink_to((root / "ceph").rename(root.parent / "disk"))
    assert by_default.list_logs() == by_default.list_logs("ceph") == ["ceph/ceph.log"]
    assert by_default.tail("ceph/ceph.log", 1)["lines"] == "line 999"


def test_a_pipe_keeps_nobody_waiting(logs: ModuleType, root: Path) -> None:
    os.mkfifo(root / "pipe")
    assert logs.tail("pipe") is None


def test_a_compressed_file_is_not_shown(logs: ModuleType, root: Path) -> None:
    (root / "old.bz2").write_bytes(bz2.compress(b"text"))
    assert logs.tail("old.bz2") is None


def test_bytes_that_are_no_text_do_no_harm(logs: ModuleType, root: Path) -> None:
    (root / "odd").write_bytes(b"a\xff\xfeb\n\x00\n")
    assert logs.tail("odd")["lines"].startswith("a")
