"""A simulated host takes the arguments that the agent's real functions take."""

from __future__ import annotations

import ast
import asyncio
import inspect
from pathlib import Path

import pytest

from calamari_sim.cluster import SimulatedCluster
from calamari_sim.host import SimulatedHost
from calamari_sim.objects import Objects

MODULE = Path(__file__).resolve().parents[2] / "salt" / "_modules" / "ceph.py"


def _real() -> dict[str, list[str]]:
    """Name to argument names of the functions of salt/_modules/ceph.py."""
    return {
        node.name: [argument.arg for argument in node.args.args]
        for node in ast.parse(MODULE.read_text()).body
        if isinstance(node, ast.FunctionDef) and not node.name.startswith("_")
    }


@pytest.fixture
def host(tmp_path: Path) -> SimulatedHost:
    cluster = SimulatedCluster("c", {"host-000": "host-000.c.sim"}, mons=1, osds_per_host=1)
    return SimulatedHost(cluster, Objects(cluster), "host-000", tmp_path)


@pytest.mark.parametrize(
    "name",
    [
        "rados_commands",
        "get_cluster_object",
        "request_outcome",
        "pg_brief",
        "pg_stats",
        "rbd_images",
        "selftest_wait",
    ],
)
def test_arguments_have_the_same_names(host: SimulatedHost, name: str) -> None:
    simulated = inspect.signature(host.function(f"ceph.{name}"))
    assert list(simulated.parameters) == _real()[name]


def test_a_function_that_is_not_simulated_is_said_to_be_missing(host: SimulatedHost) -> None:
    assert host.function("ceph.start_program") is None


async def _answer(host: SimulatedHost, function: str) -> object:
    return await host.execute(function, [], {}, "20260101000000000000")


def test_a_silent_host_answers_nothing(host: SimulatedHost) -> None:
    host.silent = True
    assert asyncio.run(_answer(host, "test.ping")) is None
