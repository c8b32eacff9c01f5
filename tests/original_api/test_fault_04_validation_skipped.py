"""Fault 4: as long as the monitors' configuration had not come, a pool was not validated at all."""

from __future__ import annotations

import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from cthulhu.rpc.client import RpcError
from tests.fixtures.service.scripted_gateway import (
    CthulhuProcess,
    cthulhu_process,
    migrated,
    wait_for,
)
from tests.fixtures.service.world import FSID, mon_map, osd_map

pytestmark = pytest.mark.thorough


@pytest.fixture(scope="module")
def cthulhu() -> Iterator[CthulhuProcess]:
    """A cthulhu that has heard of a cluster and its OSD map, and not of its configuration."""
    with (
        tempfile.TemporaryDirectory(prefix="f04-", dir="/tmp") as name,
        cthulhu_process(Path(name) / "a", migrated(Path(name))) as process,
    ):
        known = osd_map({"a": [0, 1, 2]}, pools={1: "data"})
        process.gateway.cluster_says(mon_map=(3, mon_map(["a"])), osd_map=(10, known))
        wait_for(lambda: knows_the_pool(process))
        yield process


def knows_the_pool(cthulhu: CthulhuProcess) -> bool:
    try:
        return bool(cthulhu.rpc.list("pool", fsid=FSID).decode())
    except RpcError:
        return False


def test_a_pool_is_not_created_unvalidated(cthulhu: CthulhuProcess) -> None:
    with pytest.raises(RpcError) as caught:
        cthulhu.rpc.create("pool", {"name": "new", "pg_num": 10**9}, fsid=FSID)
    problem = caught.value.problem
    assert (problem.status, problem.code) == (503, "not_ready")
    assert "config" in problem.detail


def test_a_pool_does_not_grow_unvalidated(cthulhu: CthulhuProcess) -> None:
    with pytest.raises(RpcError) as caught:
        cthulhu.rpc.update("pool", "1", {"pg_num": 10**9}, fsid=FSID)
    assert caught.value.problem.status == 503


def test_there_is_no_template_without_it(cthulhu: CthulhuProcess) -> None:
    with pytest.raises(RpcError) as caught:
        cthulhu.rpc.list("pool", fsid=FSID, query=[("defaults", "1")])
    assert caught.value.problem.status == 503
