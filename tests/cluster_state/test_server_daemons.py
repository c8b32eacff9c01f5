"""Metadata servers and managers of a real cluster come, stop and go on the servers that run them."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.fixtures.changes import ceph_json, wait_until_it_knows_enough
from tests.fixtures.stack import Calamari

pytestmark = [
    pytest.mark.slow,
    pytest.mark.smoke,
    pytest.mark.rotating("ceph20"),
    pytest.mark.timeout(240),
]


@pytest.fixture
def mds(calamari: Calamari) -> Iterator[str]:
    wait_until_it_knows_enough(calamari)
    name = calamari.cluster.add_mds()
    yield name
    if name in calamari.cluster.daemons():
        calamari.cluster.remove_daemon(name)
    calamari.cluster.wait_for_health()


def running(calamari: Calamari, daemon: str) -> bool | None:
    """As its server shows it, in the cluster too; None when no server has it."""
    rows = calamari.admin.get(calamari.cluster_path("server")).json()
    for row in rows:
        for service in row["services"]:
            if f"{service['type']}.{service['id']}" == daemon:
                assert row["fqdn"] == calamari.cluster.host_of(daemon).fqdn
                assert service["fsid"] == calamari.fsid
                return bool(service["running"])
    return None


def test_a_metadata_server_comes_stops_and_goes(calamari: Calamari, mds: str) -> None:
    calamari.wait_for(lambda: running(calamari, mds), 60, why="it runs")
    calamari.wait_for(
        lambda: any(s["name"] == "a" for s in ceph_json(calamari, "fs", "dump")["standbys"]), 60
    )
    raw = calamari.admin.get(calamari.cluster_path("sync_object/mds_map"))
    assert raw.status_code == 200
    calamari.cluster.kill_daemon(mds)
    calamari.wait_for(lambda: running(calamari, mds) is not True, 60, why="it does not run")
    calamari.cluster.start_daemon(mds)
    calamari.wait_for(lambda: running(calamari, mds), 60, why="it runs again")
    calamari.cluster.remove_daemon(mds)
    # One that is stopped while it boots stays in the map as laggy
    calamari.cluster.command("mds fail", role_or_gid=mds.removeprefix("mds."))
    calamari.wait_for(lambda: running(calamari, mds) is None, 90, why="it is gone")


def test_a_manager_is_shown_on_its_server(calamari: Calamari) -> None:
    wait_until_it_knows_enough(calamari)
    calamari.wait_for(lambda: running(calamari, "mgr.x"), 60)
