"""While no monitor answers, the last known state is served as what it is."""

from __future__ import annotations

import time
from collections.abc import Iterator

import pytest

from tests.fixtures.changes import wait_until_it_knows_enough
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(240)]


@pytest.fixture
def no_monitors(calamari: Calamari) -> Iterator[None]:
    wait_until_it_knows_enough(calamari)
    mons = [name for name in calamari.cluster.daemons() if name.startswith("mon.")]
    for mon in mons:
        calamari.cluster.kill_daemon(mon)
    try:
        yield
    finally:
        calamari.start("cthulhu")
        for mon in mons:
            calamari.cluster.start_daemon(mon)
        calamari.cluster.wait_for_health()
        wait_until_it_knows_enough(calamari)


def test_a_restart_without_monitors_serves_the_last_state_with_its_age(
    calamari: Calamari, no_monitors: None
) -> None:
    paths = {name: calamari.cluster_path(name) for name in ("osd", "pool", "mon", "osd_config")}
    before = {name: calamari.admin.get(path) for name, path in paths.items()}
    stopped = time.monotonic()

    def stale() -> bool:
        return calamari.admin.get(paths["osd"]).headers["X-Calamari-Stale"] == "true"

    calamari.wait_for(stale, 60)
    calamari.restart("cthulhu")
    for name, path in paths.items():
        reply = calamari.admin.get(path)
        assert reply.status_code == 200, reply
        if name != "mon":  # mons are known to be down: that is news
            assert reply.json() == before[name].json()
        assert reply.headers["X-Calamari-Stale"] == "true"
        # Versions were confirmed each few seconds until the monitors went.
        age = float(reply.headers["X-Calamari-Age"])
        assert 0 < time.monotonic() - stopped - 5 < age < time.monotonic() - stopped + 30
    cluster = calamari.admin.get(f"cluster/{calamari.fsid}").json()
    assert cluster["stale"] is True
    for reply in (
        calamari.admin.post(calamari.cluster_path("pool"), {"name": "never", "pg_num": 4}),
        calamari.admin.patch(calamari.cluster_path("osd/0"), {"in": False}),
        calamari.admin.delete(calamari.cluster_path("pool/1")),
    ):
        assert (reply.status_code, reply.json()["code"]) == (503, "cluster_unavailable"), reply
