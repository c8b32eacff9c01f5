"""The newest release has each kind of record, and no release has data that would reach a stranger."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest

from .completeness import ADVICE, WORK_KINDS, unrecorded
from .database_text import rows_of
from .opened_server import MONITOR_PORTS
from .released import HERE, REPOSITORY, releases_with


def test_the_newest_release_has_each_table_and_each_kind_of_work() -> None:
    missing = unrecorded(releases_with("data")[-1])
    assert not missing, ADVICE.format(", ".join(missing))


def test_an_empty_table_and_a_missing_kind_of_work_are_named(tmp_path: Path) -> None:
    (tmp_path / "data").symlink_to(HERE / "2.3.0/data")
    missing = set(unrecorded(tmp_path))
    assert missing >= {"cthulhu_connection", "rolling_reboot"}
    assert not missing & {"cthulhu_event", "host_reservation", "axes_accesslog"}


def test_the_check_knows_each_kind_of_work() -> None:
    sources = (file.read_text() for file in (REPOSITORY / "cthulhu/cthulhu").rglob("*.py"))
    classes = {name for text in sources for name in re.findall(r"class (\w+)\(Stored\b", text)}
    assert classes == WORK_KINDS.keys()


@pytest.mark.parametrize("release", releases_with("data"), ids=lambda path: path.name)
def test_no_target_is_enabled_and_all_monitors_have_ports_that_are_replaced(release: Path) -> None:
    replaced = {f"127.0.0.1:{port}" for port in MONITOR_PORTS}
    for file in release.glob("*/rows.jsonl"):
        rows = file.read_text()
        assert not any(row["enabled"] for row in rows_of(rows, "cthulhu_notification_target"))
        for row in rows_of(rows, "cthulhu_connection"):
            for monitors in (row["mon_host"], json.loads(row["findings"])["monitors"]):
                assert set(re.sub(r"v[12]:|/\d+|[\[\]]", "", monitors).split(",")) <= replaced
