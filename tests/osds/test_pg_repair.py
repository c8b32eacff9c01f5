"""A copy of an object rots on one OSD; Calamari's deep scrub finds it and its repair mends it."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.fixtures.changes import (
    carried_out,
    ceph_json,
    ceph_osd,
    create_pool,
    wait_until_it_knows_enough,
)
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(300)]

GOOD = b"as it was written\n"


@pytest.fixture(autouse=True)
def _as_it_was(calamari: Calamari) -> Iterator[None]:
    wait_until_it_knows_enough(calamari)
    calamari.cluster.wait_for_health()
    calamari.ceph("osd", "set", "noout")
    yield
    for daemon in calamari.cluster.daemons():
        calamari.cluster.start_daemon(daemon)
    calamari.ceph("osd", "unset", "noout")


def rados(calamari: Calamari, *words: str, given: bytes | None = None) -> bytes:
    argv = ["rados", "-c", str(calamari.cluster.conf), *words]
    return subprocess.run(argv, input=given, capture_output=True, check=True, timeout=60).stdout


def spoil(calamari: Calamari, osd: int, group: str, name: str, rotten: Path) -> None:
    """Write other bytes of the same length into this OSD's copy, behind Ceph's back."""
    calamari.cluster.stop_daemon(f"osd.{osd}")
    store = calamari.cluster.directory / f"osd.{osd}"
    where = ["--data-path", str(store), "--type", "memstore", "--pgid", group]
    subprocess.run(
        ["ceph-objectstore-tool", "--no-mon-config", *where, name, "set-bytes", str(rotten)],
        check=True,
        capture_output=True,
        timeout=60,
        env={**os.environ, "CEPH_CONF": str(calamari.cluster.conf)},
    )
    calamari.cluster.start_daemon(f"osd.{osd}")
    calamari.wait_for(lambda: ceph_osd(calamari, osd)["up"], 60)


def state(calamari: Calamari, group: str) -> str:
    reply = calamari.admin.get(calamari.cluster_path(f"pg/{group}"))
    return str(reply.json().get("state"))


def run(calamari: Calamari, group: str, command: str) -> dict[str, Any]:
    path = calamari.cluster_path(f"pg/{group}/command/{command}")
    return carried_out(calamari, calamari.admin.post(path))


def test_an_inconsistent_group_is_found_and_repaired(
    calamari: Calamari, pool_name: str, tmp_path: Path
) -> None:
    pool = create_pool(calamari, pool_name, pg_num=1)["id"]
    group = f"{pool}.0"
    rados(calamari, "-p", pool_name, "put", "thing", "-", given=GOOD)
    acting = ceph_json(calamari, "pg", "map", group)["acting"]
    (tmp_path / "rotten").write_bytes(b"X" * len(GOOD))
    spoil(calamari, acting[-1], group, "thing", tmp_path / "rotten")
    # The reported state may be from before the restart, and a PG that peers drops a scrub
    rados(calamari, "-p", pool_name, "stat", "thing")
    calamari.wait_for(lambda: state(calamari, group) == "active+clean", 60)

    run(calamari, group, "deep_scrub")
    calamari.wait_for(lambda: "inconsistent" in state(calamari, group), 90)
    found = rados(calamari, "list-inconsistent-obj", group)
    assert b'"thing"' in found
    listed = calamari.admin.get(calamari.cluster_path(f"pool/{pool}/pg?state=inconsistent"))
    assert [row["id"] for row in listed.json()] == [group]

    row = run(calamari, group, "repair")
    assert row["headline"] == f"Initiating repair on ceph-pg{group}"
    calamari.wait_for(lambda: state(calamari, group) == "active+clean", 90)
    brief = ceph_json(calamari, "pg", "dump", "pgs_brief")["pg_stats"]
    assert {row["state"] for row in brief if row["pgid"] == group} == {"active+clean"}
    damage = {"PG_DAMAGED", "OSD_SCRUB_ERRORS"}
    calamari.wait_for(
        lambda: damage.isdisjoint(ceph_json(calamari, "health", "detail")["checks"]), 60
    )

    store = tmp_path / "copy"
    assert rados(calamari, "-p", pool_name, "get", "thing", str(store)) == b""
    assert store.read_bytes() == GOOD
