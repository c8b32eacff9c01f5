"""What happens to a real cluster becomes events in the words that old clients know.

Leaders, quorum and contact are in tests/cluster_state; OSDs that come and go for good in tests/osds.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator

import pytest

from tests.fixtures.changes import ceph_pools, wait_until_it_knows_enough
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(240)]

Events = Callable[[], list[tuple[str, str]]]


@pytest.fixture
def events(calamari: Calamari) -> Iterator[Events]:
    """(severity, message) of what is told from now on, the oldest first."""
    wait_until_it_knows_enough(calamari)
    calamari.cluster.wait_for_health()
    health = calamari.cluster_path("sync_object/health")
    calamari.wait_for(
        lambda: (calamari.admin.get(health).json() or {}).get("overall_status") == "HEALTH_OK", 60
    )
    path = calamari.cluster_path("event?page_size=200")
    known = {row["id"] for row in calamari.admin.get(path).json()["results"]}

    def told() -> list[tuple[str, str]]:
        rows = calamari.admin.get(path).json()["results"]
        return [(r["severity"], r["message"]) for r in reversed(rows) if r["id"] not in known]

    yield told
    calamari.ceph("osd", "unset", "noout")
    calamari.cluster.start_daemon("osd.1")
    calamari.cluster.wait_for_health()


def expect(calamari: Calamari, events: Events, severity: str, message: str) -> None:
    calamari.wait_for(lambda: (severity, message) in events(), 90, why=message)


def test_pools_that_come_and_go(calamari: Calamari, events: Events, pool_name: str) -> None:
    calamari.ceph("osd", "pool", "create", pool_name, "4")
    number = ceph_pools(calamari)[pool_name]["pool_id"]
    expect(
        calamari, events, "INFO", f"pool ceph.{number} added to cluster ceph (name: {pool_name})"
    )
    calamari.ceph("osd", "pool", "rm", pool_name, pool_name, "--yes-i-really-really-mean-it")
    expect(
        calamari,
        events,
        "INFO",
        f"pool ceph.{number} removed from cluster ceph (name: {pool_name})",
    )


def test_health_that_gets_worse_and_better(calamari: Calamari, events: Events) -> None:
    worse = "Health of cluster 'ceph' degraded from HEALTH_OK to HEALTH_WARN"
    better = "Health of cluster 'ceph' recovered from HEALTH_WARN to HEALTH_OK"
    calamari.ceph("osd", "set", "noout")
    expect(calamari, events, "WARNING", worse)
    calamari.ceph("osd", "unset", "noout")
    expect(calamari, events, "RECOVERY", better)


def test_an_osd_that_goes_down_and_comes_up(calamari: Calamari, events: Events) -> None:
    on = f"(on {calamari.cluster.host_of('osd.1').fqdn})"
    calamari.cluster.stop_daemon("osd.1")
    expect(calamari, events, "WARNING", f"OSD ceph.1 went down {on}")
    calamari.cluster.start_daemon("osd.1")
    expect(calamari, events, "RECOVERY", f"OSD ceph.1 came up {on}")
