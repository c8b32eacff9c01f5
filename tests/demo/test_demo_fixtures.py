"""The whole stack as the other tests are given it."""

from __future__ import annotations

import signal

import pytest

from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def test_the_stack_shows_the_cluster_of_the_ceph_fixture(calamari: Calamari) -> None:
    assert [row["id"] for row in calamari.admin.get("cluster").json()] == [calamari.fsid]
    assert calamari.client().get("cluster").status_code == 403


@pytest.mark.parametrize("name", ["salt-gateway", "cthulhu", "web"])
def test_each_process_can_be_killed_and_started_again(calamari: Calamari, name: str) -> None:
    before = calamari.server.pids()[name]
    calamari.kill(name, signal.SIGKILL)
    assert calamari.server.pids()[name] is None
    calamari.start(name)
    assert calamari.server.pids()[name] not in (None, before)
    path = calamari.cluster_path("osd")
    calamari.wait_for(lambda: calamari.admin.get(path).status_code == 200, 60)


def test_what_an_operator_types_is_seen(calamari: Calamari) -> None:
    path = calamari.cluster_path("osd/0")
    calamari.ceph("osd", "out", "0")
    calamari.wait_for(lambda: calamari.admin.get(path).json()["in"] is False, 20)
    calamari.ceph("osd", "in", "0")
    calamari.wait_for(lambda: calamari.admin.get(path).json()["in"] is True, 20)
