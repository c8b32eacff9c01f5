"""Crash reports: listed, read and archived through REST on a real cluster."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.fixtures.changes import carried_out, ceph_json, wait_until_it_knows_enough
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(120)]

CRASH = "2026-11-21T17:20:22.230570Z_6f1d2a9e-5c5b-4d0e-9a55-0c7a3f1d2b4c"
REPORT = {
    "crash_id": CRASH,
    "timestamp": "2026-11-21T17:20:22.230570Z",
    "entity_name": "osd.7",
    "process_name": "ceph-osd",
    "utsname_hostname": "node7",
    "ceph_version": "16.2.15",
    "backtrace": ["(BlueStore::_txc_create(int)+0x1) [0x55]"],
}


@pytest.fixture(autouse=True)
def _crashed(calamari: Calamari, tmp_path: Path) -> Iterator[None]:
    wait_until_it_knows_enough(calamari)
    (tmp_path / "crash").write_text(json.dumps(REPORT))
    calamari.ceph("crash", "post", "-i", str(tmp_path / "crash"))
    yield
    calamari.ceph("crash", "rm", CRASH)


def test_a_crash_is_listed_read_and_archived(calamari: Calamari) -> None:
    path = calamari.cluster_path("crash")
    new = f"{path}?archived=null"
    calamari.wait_for(lambda: calamari.admin.get(new).json(), 30, why="the crash")
    (row,) = calamari.admin.get(new).json()
    assert (row["id"], row["entity_name"]) == (CRASH, "osd.7")
    one = calamari.admin.get(f"{path}/{CRASH}").json()
    assert row.items() <= one.items()
    assert one["backtrace"] == REPORT["backtrace"]
    archive = f"{path}/{CRASH}/command/archive"
    carried_out(calamari, calamari.admin.post(archive))
    assert ceph_json(calamari, "crash", "ls-new") == []
    assert calamari.admin.get(new).json() == []
    assert calamari.admin.post(archive).status_code == 304
