"""Whoever dies in the middle of a change: it comes about, and nothing is done twice."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.fixtures.deployed import Deployed
from tests.fixtures.interrupted_changes import (
    CHANGES,
    VICTIMS,
    a_disk_is_replaced,
    more_and_fewer_managers,
    survive,
)
from tests.fixtures.seeds import rounds

pytestmark = [pytest.mark.slow, pytest.mark.rotating]


@pytest.fixture(scope="module", autouse=True)
def _as_many_daemons_as_before(deployed: Deployed) -> Iterator[None]:
    """Later files on this rack count its monitors and managers."""
    sizes = {kind: deployed.get(f"service/{kind}")["size"] for kind in ("mon", "mgr")}
    yield
    for kind, size in sizes.items():
        spec = {"service_type": kind, "placement": {"count": size}}
        reply = deployed.admin.put(deployed.path(f"service/{kind}"), {"spec": spec})
        assert reply.status_code in (200, 304), reply.text
    deployed.wait_until_settled()


def test_cthulhu_dies_while_a_disk_is_replaced(deployed: Deployed) -> None:
    survive(deployed, a_disk_is_replaced, "cthulhu", seed=1)


@pytest.mark.parametrize("victim", ["minion", "salt-gateway"])
def test_the_way_to_the_hosts_breaks_while_a_daemon_is_made(
    deployed: Deployed, victim: str
) -> None:
    survive(deployed, more_and_fewer_managers, victim, seed=2)


@pytest.mark.parametrize("seed", rounds(50, without_soak=len(CHANGES)))
def test_fifty_changes_and_as_many_deaths(deployed: Deployed, seed: int) -> None:
    change = CHANGES[seed % len(CHANGES)]
    survive(deployed, change, VICTIMS[(seed // len(CHANGES)) % len(VICTIMS)], seed)
