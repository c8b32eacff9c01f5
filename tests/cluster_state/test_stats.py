"""stats, df, status, pool/stats and osd_df, beside what librados and the `ceph` tool count."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from typing import Any

import pytest

from tests.fixtures.changes import ceph_json, create_pool, wait_until_it_knows_enough
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

POOL_KEYS = {
    "name", "num_objects", "num_object_clones", "num_object_copies",
    "num_objects_missing_on_primary", "num_objects_unfound", "num_objects_degraded", "num_bytes",
    "num_kb", "num_rd", "num_rd_kb", "num_wr", "num_wr_kb",
}  # fmt: skip


@pytest.fixture(autouse=True)
def _as_it_was(calamari: Calamari) -> Iterator[None]:
    wait_until_it_knows_enough(calamari)
    yield
    calamari.start("cthulhu")


def get(calamari: Calamari, path: str) -> Any:
    reply = calamari.admin.get(calamari.cluster_path(path))
    assert reply.status_code == 200, reply
    return reply.json()


def test_a_pool_is_counted_as_librados_counts_it(calamari: Calamari, pool_name: str) -> None:
    pool = create_pool(calamari, pool_name)["id"]
    put = ["rados", "-c", str(calamari.cluster.conf), "-p", pool_name, "put", "x", "-"]
    subprocess.run(put, input=b"z" * 1500, check=True, timeout=60)

    def counted() -> dict[str, Any] | None:
        row: dict[str, Any] = get(calamari, f"pool/{pool}/stats")
        return row if row["num_objects"] else None

    row = calamari.wait_for(counted, 60)
    assert row is not None
    assert row.keys() == POOL_KEYS | {"id"}
    assert (row["name"], row["num_objects"], row["num_bytes"]) == (pool_name, 1, 1500)
    assert (row["num_kb"], row["num_object_copies"], row["num_objects_degraded"]) == (2, 3, 0)
    assert row["num_wr"] >= 1
    told = subprocess.run(
        ["rados", "-c", str(calamari.cluster.conf), "df", "-p", pool_name, "--format", "json"],
        capture_output=True, check=True, timeout=60,
    )  # fmt: skip
    assert f'"num_objects":{row["num_objects"]}'.encode() in told.stdout.replace(b'"1"', b"1")
    assert row in get(calamari, "pool/stats")
    assert calamari.admin.get(calamari.cluster_path("pool/9999/stats")).status_code == 404


def test_the_clusters_numbers_are_those_of_ceph_df(calamari: Calamari) -> None:
    told = ceph_json(calamari, "df", "detail")
    stats, df = get(calamari, "stats"), get(calamari, "df")
    assert stats.keys() == {"kb", "kb_used", "kb_avail", "num_objects"}
    assert stats["kb"] == told["stats"]["total_bytes"] // 1024
    assert df["stats"]["total_bytes"] == told["stats"]["total_bytes"]
    assert abs(stats["kb_used"] * 1024 - told["stats"]["total_used_raw_bytes"]) < 64 * 2**20
    shown = {pool["id"]: pool["stats"] for pool in df["pools"]}
    for pool in told["pools"]:
        assert shown[pool["id"]]["max_avail"] > 0
        assert shown[pool["id"]].keys() <= pool["stats"].keys()


def test_the_status_is_that_of_ceph(calamari: Calamari) -> None:
    told, status = ceph_json(calamari, "status"), get(calamari, "status")
    assert status["fsid"] == told["fsid"] == calamari.fsid
    assert status["quorum_names"] == told["quorum_names"]
    assert status["osdmap"]["num_osds"] == told["osdmap"]["num_osds"]
    assert told.keys() <= status.keys()


def test_each_osd_tells_how_full_it_is(calamari: Calamari) -> None:
    told = {node["id"]: node for node in ceph_json(calamari, "osd", "df")["nodes"]}
    rows = get(calamari, "osd_df")
    assert [row["id"] for row in rows] == sorted(told)
    for row in rows:
        assert row["size"] == told[row["id"]]["kb"] * 1024
        assert (row["name"], row["status"]) == (f"osd.{row['id']}", "up")
    one = calamari.admin.get(calamari.cluster_path("osd_df/0")).json()
    assert one["size"] == rows[0]["size"]


@pytest.mark.parametrize("path", ["stats", "df", "status", "pool/stats", "osd_df", "pg"])
def test_an_unknown_cluster_is_404(calamari: Calamari, path: str) -> None:
    reply = calamari.admin.get(f"cluster/{'0' * 8}-0000-0000-0000-{'0' * 12}/{path}")
    assert (reply.status_code, reply.json()["code"]) == (404, "not_found")
