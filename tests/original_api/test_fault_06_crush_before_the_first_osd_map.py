"""Fault 6: asking for anything of CRUSH before the first OSD map had come was a 500."""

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
from tests.fixtures.service.world import FSID, mon_map

pytestmark = pytest.mark.thorough

RESOURCES = (
    "crush_dump",
    "crush_map",
    "crush_node",
    "crush_rule",
    "crush_rule_set",
    "crush_tunables",
    "crush_type",
    "device_class",
    "osd",
    "pool",
)


@pytest.fixture(scope="module")
def cthulhu() -> Iterator[CthulhuProcess]:
    """A cthulhu that has heard of a cluster, and of its monitors only."""
    with (
        tempfile.TemporaryDirectory(prefix="f06-", dir="/tmp") as name,
        cthulhu_process(Path(name) / "a", migrated(Path(name))) as process,
    ):
        process.gateway.cluster_says(mon_map=(3, mon_map(["a"])))
        wait_for(lambda: knows_the_monitor(process))
        yield process


def knows_the_monitor(cthulhu: CthulhuProcess) -> bool:
    try:
        return bool(cthulhu.rpc.list("mon", fsid=FSID).decode())
    except RpcError:
        return False


@pytest.mark.parametrize("name", RESOURCES)
def test_it_is_a_503_that_says_what_is_missing(cthulhu: CthulhuProcess, name: str) -> None:
    with pytest.raises(RpcError) as caught:
        cthulhu.rpc.list(name, fsid=FSID)
    problem = caught.value.problem
    assert (problem.status, problem.code) == (503, "not_ready")
    assert "osd_map" in problem.detail


@pytest.mark.parametrize("name", ["crush_node", "crush_rule", "crush_type"])
def test_so_is_a_single_object(cthulhu: CthulhuProcess, name: str) -> None:
    identifier = "-1" if name == "crush_node" else "1"
    with pytest.raises(RpcError) as caught:
        cthulhu.rpc.get(name, identifier, fsid=FSID)
    assert caught.value.problem.status == 503
